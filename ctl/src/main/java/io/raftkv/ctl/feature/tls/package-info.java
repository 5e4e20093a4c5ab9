/**
 * Commands that create and rotate a context's CA and issue certificates, using {@code service.credentials}. The CA's
 * key stays on the operator's machine. Agents reload certificates automatically, so only a CA rotation requires
 * restarts.
 */
package io.raftkv.ctl.feature.tls;
