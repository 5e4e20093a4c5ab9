package io.raftkv.ctl.feature.config;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.config.ConfigFile;
import io.raftkv.config.SettingSource;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.ConfigEdit;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares edits with both a node's active settings and the text of its file, which may have been edited since its start. */
record ConfigEditCheck(ConfigResponse running, String text) {
    /** Returns the nodes on which the edits are not known to be in effect. */
    static List<String> outdatedNodes(
            Invocation invocation, ClusterStatus status, List<String> ids, List<ConfigEdit> edits) {
        List<String> outdated = new ArrayList<>();
        for (String id : edits.isEmpty() ? List.<String>of() : ids) {
            status.requireCurrentHost(id);
            ConfigResponse running =
                    invocation.agentOf(status, status.require(id)).config();
            Host host = invocation.hosts().host(invocation.node(id));
            if (running.file() == null
                    || !new ConfigEditCheck(running, new RemoteFile(host, running.file()).text()).isInEffect(edits)) {
                outdated.add(id);
            }
        }
        return outdated;
    }

    boolean isInEffect(List<ConfigEdit> edits) {
        String name = running.nodeId() + ": " + running.file();
        ConfigFile before = ConfigFile.read(name, new StringReader(text));
        ConfigFile after = ConfigFile.read(name, new StringReader(ConfigEdit.apply(name, text, edits)));
        return before.problems().isEmpty() && edits.stream().allMatch(edit -> isInEffect(edit.key(), before, after));
    }

    private boolean isInEffect(String key, ConfigFile before, ConfigFile after) {
        if (before.notKnown().contains(key) || after.notKnown().contains(key)) {
            return false; // the value depends on the host's environment variables
        }
        if (!sets(after, key)) {
            return !sets(before, key)
                    && running.settings().stream()
                            .noneMatch(setting -> setting.key().equals(key)
                                    && setting.source().equals("file"));
        }
        Optional<String> requested = after.value(key);
        return before.value(key).equals(requested)
                && running.value(key).filter(value -> !value.isBlank()).equals(requested);
    }

    private static boolean sets(ConfigFile file, String key) {
        return file.settings().stream()
                .anyMatch(setting -> setting.key().equals(key) && setting.source() == SettingSource.FILE);
    }
}
