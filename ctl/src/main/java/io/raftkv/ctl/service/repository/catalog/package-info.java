/** Catalog entries and the chains that they form: which points in time can be restored, and when a chain is merged or ends. */
package io.raftkv.ctl.service.repository.catalog;
