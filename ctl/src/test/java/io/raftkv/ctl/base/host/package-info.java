/**
 * Tests for running commands on hosts. The {@code *Test} classes use fake runners and local processes. The {@code *IT}
 * classes log in to a real {@code sshd}, which they start on loopback with its own keys and configuration.
 */
package io.raftkv.ctl.base.host;
