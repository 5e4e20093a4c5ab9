package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.setup.ConfigEdit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster gets TLS as {@code certificates.md} says, grows by a bare machine, and renews all its certificates. */
final class LabCertificatesIT {
    private static final String TLS = "/etc/raftkv/tls";
    private static final String CONFIGURATION = "/etc/raftkv/config.yaml";

    @TempDir
    private Path directory;

    @Test
    void shouldGiveANewMachineItsCertificateAndRenewAllWithoutARestart() throws Exception {
        try (Lab lab = Lab.upBare(4)) {
            Operator operator = new Operator(lab, directory, lab.sshConfiguration());
            String agent = Lab.built("raftkv-agent_*_amd64.deb").toString();
            operator.succeed(
                    "cluster", "create", "node1", "node2", "node3", "--name", "lab", "--package", agent, "--yes");
            switchTlsOn(operator);

            operator.killBehind("node4: configure it", "join", "node4", "node4", "--install", "--yes");
            operator.succeed("op", "abort", operator.unfinished(), "--yes");
            assertThat(lab.require("exec", "node4", "ls " + TLS)).doesNotContain("node.pem");

            operator.succeed("join", "node4", "node4", "--install", "--yes");
            assertThat(operator.succeed("status")).contains("HEALTHY", "voters 4");
            assertThat(lab.require("exec", "node4", "stat -c '%a %U:%G' " + TLS + "/node.pem"))
                    .isEqualTo("640 root:raftkv\n");

            String process = "systemctl show --property=MainPID raftkv";
            String before = lab.require("exec", "node4", process);
            String old = operator.succeed("tls", "show", "-o", "json");
            operator.succeed("tls", "renew");
            assertThat(operator.succeed("tls", "show", "-o", "json")).isNotEqualTo(old);
            assertThat(lab.require("exec", "node4", process)).isEqualTo(before);
            operator.succeed("kv", "put", "after", "1");
        }
    }

    private void switchTlsOn(Operator operator) throws Exception {
        operator.succeed("tls", "init");
        List<String> add = new ArrayList<>(List.of("context", "add", "lab", "--replace"));
        add.add("--ca=" + directory.resolve("ca/lab/ca.pem"));
        for (String node : Operator.NODES) {
            operator.succeed("tls", "add", node);
            configure(operator.lab(), node);
            add.add("--node=id=" + node + ",http=https://" + node + ":8080,ssh=" + node + ",sudo=true");
        }
        for (String node : Operator.NODES) {
            operator.lab().require("exec", node, "systemctl restart --no-block raftkv");
        }
        operator.succeed(add.toArray(String[]::new));
        operator.awaitHealthy();
    }

    private void configure(Lab lab, String node) throws Exception {
        List<ConfigEdit> edits = new ArrayList<>();
        for (String section : List.of("tls.", "raft.tls.")) {
            edits.add(new ConfigEdit(section + "enabled", "true"));
            edits.add(new ConfigEdit(section + "certificate", TLS + "/node.pem"));
            edits.add(new ConfigEdit(section + "key", TLS + "/node.pem"));
            edits.add(new ConfigEdit(section + "ca", TLS + "/ca.pem"));
        }
        edits.add(new ConfigEdit("raft.tls.peer_name", "member.raftkv"));
        String text = lab.require("exec", node, "cat " + CONFIGURATION).replace("http://", "https://");
        Path edited = Files.writeString(directory.resolve("edited.yaml"), ConfigEdit.apply(node, text, edits));
        lab.require("push", node, edited.toString(), "/root");
        lab.require("exec", node, "cat /root/edited.yaml >" + CONFIGURATION);
    }
}
