/** Decides whether a request is served: authentication, roles, and the limits on rates and connections. */
package io.raftkv.http.access;
