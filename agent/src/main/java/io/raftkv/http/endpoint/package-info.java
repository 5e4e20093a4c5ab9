/** The handlers of the HTTP API. {@link Routes} maps each method and path to a handler and a required role. */
package io.raftkv.http.endpoint;
