/**
 * Tests raftkvctl against real hosts with systemd, sshd and sudo, which {@code packaging/lab} creates. The tests need
 * root and the built packages. Most take minutes, so they run weekly or before a release.
 */
package io.raftkv.ctl.lab;
