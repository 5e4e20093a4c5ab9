/** Clients, host access, contexts, the operation journal and output. This layer imports no other layer. */
package io.raftkv.ctl.base;
