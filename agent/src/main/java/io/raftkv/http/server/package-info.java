/** Assembles and starts the Jetty server from the request pipeline and the endpoints. */
package io.raftkv.http.server;
