/** Manages a cluster's CA, node certificates and JWT secret, and the context's login token. */
package io.raftkv.ctl.service.credentials;
