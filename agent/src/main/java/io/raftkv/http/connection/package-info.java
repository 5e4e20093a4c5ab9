/** The sockets, TLS settings and certificates of the HTTP and etcd ports. */
package io.raftkv.http.connection;
