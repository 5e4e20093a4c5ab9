/**
 * Manages a CA for each context and issues node and client certificates. The CA's key stays on the operator's machine.
 * Agents reload certificates automatically, so only a CA rotation requires restarts.
 */
package io.raftkv.ctl.feature.tls;
