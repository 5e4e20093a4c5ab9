/** The {@code raftkvctl etcd} commands, which enable the etcd API and show its endpoints. */
package io.raftkv.ctl.feature.etcd;
