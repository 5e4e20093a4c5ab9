/** Serves etcd's v3 API over gRPC, as documented in {@code agent/docs/etcd-api.md}. */
package io.raftkv.http.etcd;
