/** Paging, encoding and TTL checks for commands that read or write many keys. */
package io.raftkv.ctl.service.keys;
