/** Records requests in the metrics, the audit log, the access log and the log of slow operations. */
package io.raftkv.http.recording;
