package io.raftkv.ctl.service.config;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.config.ConfigFile;
import io.raftkv.config.EffectiveSetting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Compares settings in a table with a row per key and a column per node, plus an optional column for a file. */
public final class ConfigComparison {
    public static final String FILE = "FILE";
    private static final String DEFAULT = "default";

    private final Map<String, Map<String, ComparedSettingValue>> columns = new LinkedHashMap<>();
    private final Set<String> keys = new LinkedHashSet<>();
    private final Set<String> perNode = new LinkedHashSet<>();
    private final Set<String> unresolvedKeys = new LinkedHashSet<>();

    public void addNode(String node, ConfigResponse config) {
        Map<String, ComparedSettingValue> column = new LinkedHashMap<>();
        for (ReportedSetting setting : config.settings()) {
            add(column, setting.key(), setting.perNode(), value(setting));
        }
        columns.put(node, column);
    }

    public void addFile(ConfigFile file) {
        Map<String, ComparedSettingValue> column = new LinkedHashMap<>();
        for (EffectiveSetting setting : file.settings()) {
            add(column, setting.key(), setting.perNode(), value(setting));
        }
        unresolvedKeys.addAll(file.notKnown());
        columns.put(FILE, column);
    }

    private void add(
            Map<String, ComparedSettingValue> column, String key, boolean isPerNode, ComparedSettingValue value) {
        keys.add(key);
        if (isPerNode) {
            perNode.add(key);
        }
        column.put(key, value);
    }

    /**
     * Returns the differing keys in the order of the agent's documentation. A key that an older agent does not support
     * counts as a difference.
     */
    public List<SettingDifference> differences() {
        List<SettingDifference> differences = new ArrayList<>();
        for (String key : keys) {
            Map<String, ComparedSettingValue> row = new LinkedHashMap<>();
            columns.forEach((column, values) -> row.put(column, values.get(key)));
            if (!isSame(key, new ArrayList<>(row.values()))) {
                differences.add(new SettingDifference(key, perNode.contains(key), row));
            }
        }
        return differences;
    }

    /**
     * Returns whether the key has the same value in all columns.
     *
     * @param values the values, with {@code null} for an agent that does not support the key
     */
    private boolean isSame(String key, List<ComparedSettingValue> values) {
        boolean hasFileColumn = columns.containsKey(FILE);
        if (hasFileColumn && unresolvedKeys.contains(key)) {
            return true;
        }
        ComparedSettingValue first = values.get(0);
        return values.stream()
                .allMatch(value -> hasFileColumn && isUnsetInBoth(first, value)
                        || (first == null) == (value == null) && Objects.equals(text(first), text(value)));
    }

    /** Returns whether the key is set neither in the file nor on the node, which may be too old to support it. */
    private static boolean isUnsetInBoth(ComparedSettingValue inFile, ComparedSettingValue onNode) {
        return onNode == null ? DEFAULT.equals(inFile.source()) : bothDefault(inFile, onNode);
    }

    /**
     * Returns whether both values are defaults. Defaults can depend on the host, so they do not count as a difference.
     */
    private static boolean bothDefault(ComparedSettingValue first, ComparedSettingValue second) {
        return first != null && second != null && DEFAULT.equals(first.source()) && DEFAULT.equals(second.source());
    }

    /** Returns the settings that a restart would change because the node's file was edited after the node started. */
    public static List<SettingDifference> pending(String node, ConfigResponse running, ConfigFile onHost) {
        List<SettingDifference> differences = new ArrayList<>();
        Map<String, EffectiveSetting> fileSettings = new LinkedHashMap<>();
        onHost.settings().forEach(setting -> fileSettings.put(setting.key(), setting));
        for (ReportedSetting setting : running.settings()) {
            EffectiveSetting inFile = fileSettings.get(setting.key());
            boolean overridden =
                    setting.source().equals("environment") || setting.source().equals("flag");
            if (inFile == null || overridden || onHost.notKnown().contains(setting.key())) {
                continue;
            }
            ComparedSettingValue active = value(setting);
            ComparedSettingValue afterRestart = value(inFile);
            if (!bothDefault(active, afterRestart) && !Objects.equals(active.value(), afterRestart.value())) {
                Map<String, ComparedSettingValue> row = new LinkedHashMap<>();
                row.put(node, active);
                row.put(FILE, afterRestart);
                differences.add(new SettingDifference(setting.key(), setting.perNode(), row));
            }
        }
        return differences;
    }

    private static String text(ComparedSettingValue value) {
        return value == null ? null : value.value();
    }

    private static ComparedSettingValue value(ReportedSetting setting) {
        return new ComparedSettingValue(setting.value(), setting.source(), setting.origin());
    }

    private static ComparedSettingValue value(EffectiveSetting setting) {
        return new ComparedSettingValue(
                setting.value().orElse(null), setting.source().name().toLowerCase(Locale.ROOT), setting.origin());
    }
}
