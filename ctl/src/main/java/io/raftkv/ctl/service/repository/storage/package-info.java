/** The storage backend interface, its implementation for a local or mounted directory, and the local copies through which remote backends transfer archives. */
package io.raftkv.ctl.service.repository.storage;
