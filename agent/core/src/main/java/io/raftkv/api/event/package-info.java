/** The records of the replicated event log, and the bodies of its routes. */
package io.raftkv.api.event;
