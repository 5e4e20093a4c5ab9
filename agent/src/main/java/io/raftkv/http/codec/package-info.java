/** Parses and encodes request targets, headers, JSON bodies and gRPC statuses, independently of any exchange. */
package io.raftkv.http.codec;
