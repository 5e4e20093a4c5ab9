/**
 * raftkvctl against real hosts with systemd, sshd and sudo: the lab of {@code packaging/lab}. They run as root, when the packages
 * are built. Most of them take minutes, so they belong to the release gate or the weekly tier.
 */
package io.raftkv.ctl.lab;
