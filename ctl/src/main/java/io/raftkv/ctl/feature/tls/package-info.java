/**
 * Certificates: a CA for each context, whose key stays on the operator's machine, and the files that it gives to nodes and
 * clients. Agents read those again by themselves, so only a change of the CA restarts one.
 */
package io.raftkv.ctl.feature.tls;
