/** Consul's HTTP API for keys, sessions and transactions, served over the same keys as the native API. */
package io.raftkv.http.consul;
