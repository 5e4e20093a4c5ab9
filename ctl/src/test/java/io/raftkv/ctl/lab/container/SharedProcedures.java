package io.raftkv.ctl.lab.container;

import static io.raftkv.ctl.lab.container.ContainerHost.runbook;
import static org.assertj.core.api.Assertions.assertThat;

/** Checks the runbook's procedures that have the same commands and results with Compose and Kubernetes. */
record SharedProcedures(ContainerHost host) {
    void drillAndUndo() throws Exception {
        host.require("echo -n good | ctl kv put config/app; ctl kv put orders/1 paid");
        host.require(runbook("Check, back up and drill"));
        host.require("""
    SINCE=$(date --utc +%FT%T.%3NZ)
    ctl kv put config/app bad
    ctl kv delete orders/1 --yes
    """ + runbook("Undo changes to keys"));

        assertThat(host.require("ctl kv get config/app")).isEqualTo("good");
        assertThat(host.require("ctl kv get orders/1")).isEqualTo("paid");
        assertThat(host.require("in_container tools stat --file-system --format %T /var/tmp"))
                .isNotEqualTo("tmpfs");
        assertThat(host.require("ctl audit list")).containsPattern("local +admin +kv undo");
    }

    void failUpdateAtTheSecondNode() throws Exception {
        assertThat(host.requireFailure(1, "NODE_TIMEOUT=60 update_image raftkv:broken"))
                .contains("restarting raftkv-2", "raftkv-1 has not become ready", "roll back")
                .doesNotContain("restarting raftkv-0");
        assertThat(host.requireFailure(1, "NODE_TIMEOUT=5 restart_nodes raftkv-0"))
                .contains("raftkv-0 was not restarted");
    }

    void rollBack() throws Exception {
        assertThat(host.require("PREVIOUS_IMAGE=raftkv:local\n" + runbook("Roll back an update")))
                .containsSubsequence("restarting raftkv-1", "restarting raftkv-2", "restarting raftkv-0");
    }

    void upgrade() throws Exception {
        host.require(runbook("Upgrade"));
        assertThat(host.require("for name in $(nodes) tools backup; do in_container $name printenv RELEASE; done")
                        .lines())
                .hasSize(5)
                .containsOnly("next");
    }

    void addNodes() throws Exception {
        host.require(runbook("Add nodes"));
        assertThat(host.require("ctl status")).contains("voters 5");
        assertThat(host.requireFailure(1, "set_node_count 3")).contains("raftkv-3 is still a member");
    }

    void removeNodes() throws Exception {
        host.require(runbook("Remove nodes"));
        assertThat(host.require("ctl status")).contains("voters 3");
        assertThat(host.run("in_container raftkv-3 true").status()).isNotZero();
    }

    void replaceRemovedNode() throws Exception {
        assertThat(host.requireFailure(1, "delete_volume raftkv-0")).contains("raftkv-0 is still a member");
        host.require("ctl remove raftkv-0 --yes");
        assertThat(host.requireFailure(6, "ctl join raftkv-0 raftkv-0$NODE_DOMAIN --yes"))
                .contains("Replace a volume");
        assertThat(host.requireFailure(1, "restart_nodes raftkv-1")).contains("too few other nodes are ready");

        host.require("NODE=raftkv-0\n" + runbook("Replace a volume").replaceFirst("ctl remove .*", ""));

        assertThat(host.require("ctl status")).contains("voters 3");
    }

    String backUp() throws Exception {
        return host.require("ctl backup create --quiet --output name");
    }

    void restore(String backup) throws Exception {
        host.require("BACKUP=" + backup + "\n" + runbook("Restore a backup"));
    }
}
