package io.raftkv.ctl.service.config;

import java.util.Map;

/**
 * One key that is not the same everywhere.
 *
 * @param perNode whether that is how it should be: ids, addresses, directories
 * @param values by node, and {@value ConfigComparison#FILE} for the file
 */
public record SettingDifference(String key, boolean perNode, Map<String, ComparedSettingValue> values) {}
