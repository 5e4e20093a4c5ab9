/** The {@code raftkvctl consul} commands, which enable the Consul API and manage its sessions. */
package io.raftkv.ctl.feature.consul;
