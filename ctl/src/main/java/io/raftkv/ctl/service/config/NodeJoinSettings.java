package io.raftkv.ctl.service.config;

import java.util.List;

/**
 * A node's join configuration.
 *
 * @param url the node's URL as other nodes refer to it
 * @param asks the URLs in {@code raft.join_addr}, or {@code null} if the configuration could not be read
 * @param file the configuration file
 */
public record NodeJoinSettings(String node, String url, List<String> asks, String file) {}
