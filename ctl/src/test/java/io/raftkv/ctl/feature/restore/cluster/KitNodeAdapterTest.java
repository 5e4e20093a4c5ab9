package io.raftkv.ctl.feature.restore.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.kit.KitContext;
import io.raftkv.ctl.service.kit.KitNode;
import io.raftkv.ctl.service.kit.RecoveryKit;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KitNodeAdapterTest {
    /** The columns are the saved settings, the new host, whether it is secured and alone, and its HTTP and Raft addresses. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                 | node1 | false | false | 0.0.0.0:8080  | 0.0.0.0:7000
            ''                                 | node9 | false | false | 0.0.0.0:8080  | 0.0.0.0:7000
            ''                                 | node9 | true  | false | :8080         | :7000
            ''                                 | node1 | false | true  | 0.0.0.0:8080  | :7000
            auth: {enabled: true}              | node1 | false | false | :8080         | 0.0.0.0:7000
            server: {http_addr: 10.0.0.1:8080} | node1 | false | false | 10.0.0.1:8080 | 0.0.0.0:7000
            """)
    void shouldRecoverAReachableClusterWithoutOpeningOtherPorts(
            String saved, String host, boolean securing, boolean alone, String http, String raft) {
        String text = "raft:\n  enabled: true\n" + saved + "\n";
        byte[] file = text.getBytes(StandardCharsets.UTF_8);
        KitNode node = new KitNode(
                "node1", "http://node1:8080", "node1", null, null, true, false, file, null, Map.of(), List.of());
        KitContext context = new KitContext("prod", false, false, List.of(), false, null, null, null, null, null);
        RecoveryKit kit = new RecoveryKit(0, "id", Map.of(), context, Map.of(), List.of(node), List.of());
        NodeEntry target = new NodeEntry(
                host, "http://" + host + ":8080", Optional.of(host), Optional.empty(), Optional.empty(), true);

        List<ConfigEdit> edits = new KitNodeAdapter(kit, securing, alone, List.of())
                .template(target, "op")
                .edits();

        ConfigFile adapted = ConfigFile.read("f", new StringReader(ConfigEdit.apply("f", text, edits)));
        assertThat(adapted.value("server.http_addr")).contains(http);
        assertThat(adapted.value("raft.raft_addr")).contains(raft);
    }
}
