package io.raftkv.ctl.service.config;

import java.util.Map;

/**
 * A setting whose value differs between nodes, or between a node and a file.
 *
 * @param perNode whether the setting is expected to differ, as IDs, addresses and directories are
 * @param values the values by node ID, with {@value ConfigComparison#FILE} for the file
 */
public record SettingDifference(String key, boolean perNode, Map<String, ComparedSettingValue> values) {}
