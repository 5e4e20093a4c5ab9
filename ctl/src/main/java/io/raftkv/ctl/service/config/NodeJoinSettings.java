package io.raftkv.ctl.service.config;

import java.util.List;

/**
 * Whom a node asks for admission.
 *
 * @param url its own, as others name it
 * @param asks the URLs of its {@code raft.join_addr}; {@code null} when its configuration could not be read
 * @param file where that stands
 */
public record NodeJoinSettings(String node, String url, List<String> asks, String file) {}
