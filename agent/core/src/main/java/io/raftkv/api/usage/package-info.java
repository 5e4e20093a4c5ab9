/** The clients' use of a node's limits and disk space. */
package io.raftkv.api.usage;
