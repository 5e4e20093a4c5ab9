/** How the cluster is: for people, for monitoring, and for scripts that wait until something is so. */
package io.raftkv.ctl.feature.status;
