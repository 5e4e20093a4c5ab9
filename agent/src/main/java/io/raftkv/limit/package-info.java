/** Limits that all clients of a node share, and the records of which clients use them most. */
package io.raftkv.limit;
