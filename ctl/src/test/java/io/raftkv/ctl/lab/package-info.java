/**
 * raftkvctl against real hosts with systemd, sshd and sudo: the lab of {@code packaging/lab}. They run as root, when the packages
 * are built. Most of them take many minutes, so they belong to {@code packaging/verify --release}.
 */
package io.raftkv.ctl.lab;
