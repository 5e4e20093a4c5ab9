package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.lab.Lab;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** A runbook procedure, as the commands that an operator types. */
@SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
enum Procedure {
    SNAPSHOT(Interruption.REPEATABLE) {
        @Override
        String command(Scene scene) {
            return "raftkvctl snapshot create";
        }
    },

    BACKUP(Interruption.REPEATABLE, Condition.DOWN, Condition.FROZEN, Condition.STALLED, Condition.PARTITIONED) {
        @Override
        String command(Scene scene) {
            return "raftkvctl backup create";
        }
    },

    RESTORE(Interruption.ALL, Condition.DOWN, Condition.RETURNING) {
        @Override
        String command(Scene scene) {
            return "raftkvctl restore run latest --yes"
                    + (scene.deployment().isPoweredOff(scene.target()) ? " --without " + scene.target() : "");
        }

        @Override
        boolean hasTakenEffect(Scene scene, ClusterView now) {
            return now.epoch() > scene.before().epoch();
        }
    },

    /** Restores the cluster, and then runs the command in the last line of the output. */
    UNDONE_RESTORE(List.of(Interruption.NONE), Condition.DOWN) {
        @Override
        boolean appliesTo(Condition condition) {
            return condition == Condition.NONE || condition == Condition.DOWN;
        }

        @Override
        String command(Scene scene) {
            return RESTORE.command(scene);
        }

        @Override
        void finish(Scene scene) throws Exception {
            String undo = scene.workstation()
                    .lastResult()
                    .find("to undo this restore \\(pruning keeps .*\\): (.*)\\n\\z")
                    .orElseThrow();
            scene.workstation().require(undo + " --yes && raftkvctl backup create");
            assertThat(scene.workstation()
                            .queryJson("raftkvctl backup branch list")
                            .findValuesAsText("state"))
                    .contains("retired")
                    .doesNotContain("open");
        }
    },

    RESTORE_KEYS(Interruption.REPEATABLE) {
        @Override
        void prepare(Scene scene) throws Exception {
            scene.workstation()
                    .require("raftkvctl kv put deleted " + scene.seed()
                            + " && date -u +%FT%T.%3NZ >moment && raftkvctl kv delete deleted");
        }

        @Override
        String command(Scene scene) {
            return "raftkvctl restore keys deleted --to-time $(<moment) --yes";
        }

        @Override
        void finish(Scene scene) throws Exception {
            assertThat(scene.workstation()
                            .require("raftkvctl kv get deleted")
                            .output()
                            .strip())
                    .isEqualTo("%d", scene.seed());
        }
    },

    JOIN(Interruption.JOURNALED) {
        @Override
        String command(Scene scene) {
            return "raftkvctl join %1$s %1$s --install --yes".formatted(scene.spareHost());
        }

        @Override
        boolean hasTakenEffect(Scene scene, ClusterView now) {
            return now.members().contains(scene.spareHost());
        }
    },

    REMOVE(Interruption.JOURNALED, Condition.DOWN, Condition.FROZEN, Condition.RETURNING) {
        @Override
        String command(Scene scene) {
            return "raftkvctl remove " + scene.target() + " --wipe --accept-incomplete --yes";
        }

        @Override
        boolean isComplete(CommandResult result) {
            // The runbook: the node was removed, but its host is unreachable.
            return result.succeeded() || result.is(ExitCode.PARTIAL);
        }

        @Override
        boolean hasTakenEffect(Scene scene, ClusterView now) {
            return now.members().equals(scene.before().membersExcept(scene.target()));
        }
    },

    REPLACE(
            Interruption.ALL,
            Condition.DOWN,
            Condition.FROZEN,
            Condition.STALLED,
            Condition.FULL,
            Condition.RETURNING) {
        @Override
        String command(Scene scene) {
            return "raftkvctl replace %1$s %2$s %2$s --yes".formatted(scene.target(), scene.spareHost());
        }

        @Override
        List<String> newHosts(Scene scene) {
            return List.of(scene.spareHost());
        }

        @Override
        boolean hasTakenEffect(Scene scene, ClusterView now) {
            return hasNewMembers(scene, now) && !now.members().contains(scene.target());
        }
    },

    /** Replaces a node on its own host. */
    REBUILD(List.of(Interruption.NONE, Interruption.RESUME, Interruption.LOST_WORKSTATION)) {
        @Override
        boolean appliesTo(Condition condition) {
            return condition == Condition.NONE;
        }

        @Override
        String command(Scene scene) {
            return "raftkvctl replace " + scene.target() + " --yes";
        }

        @Override
        boolean isJournaled() {
            return true;
        }

        @Override
        boolean hasTakenEffect(Scene scene, ClusterView now) {
            return now.members().equals(scene.before().members());
        }
    },

    RESTART(Interruption.JOURNALED, Condition.DOWN) {
        @Override
        String command(Scene scene) {
            return "raftkvctl node restart --all --yes";
        }
    },

    /** Upgrades the nodes, and then rolls them back. */
    UPGRADE(Interruption.ALL) {
        @Override
        void prepare(Scene scene) throws Exception {
            if (!Files.exists(scene.workstation().file("/root/next.deb"))) {
                Lab.nextAgentPackage(scene.workstation().file("/root"));
            }
        }

        @Override
        String command(Scene scene) {
            return "raftkvctl upgrade run --package next.deb --yes";
        }

        @Override
        boolean hasTakenEffect(Scene scene, ClusterView now) throws Exception {
            return packageVersions(scene, now).stream().allMatch(version -> version.contains("+next"));
        }

        @Override
        void finish(Scene scene) throws Exception {
            if (!scene.spec().keepsUpgrade()) {
                scene.workstation().require("raftkvctl upgrade rollback --yes");
                assertThat(packageVersions(scene, scene.before())).noneMatch(version -> version.contains("+next"));
            }
        }

        private List<String> packageVersions(Scene scene, ClusterView view) throws Exception {
            List<String> versions = new ArrayList<>();
            for (String node : view.members()) {
                versions.add(scene.deployment().lab().require("exec", node, "dpkg-query -W raftkv-agent"));
            }
            return versions;
        }
    },

    CONFIG(Interruption.ALL) {
        @Override
        String command(Scene scene) {
            return "raftkvctl config apply --set cache.max_size=" + cacheSize(scene) + " --yes";
        }

        @Override
        boolean hasTakenEffect(Scene scene, ClusterView now) throws Exception {
            for (String node : now.members()) {
                String configuration = Files.readString(scene.deployment().lab().file(node, "/etc/raftkv/config.yaml"));
                if (!configuration.contains("max_size: " + cacheSize(scene))) {
                    return false;
                }
            }
            return true;
        }

        private int cacheSize(Scene scene) {
            return 20_000 + Math.floorMod(scene.seed(), 10_000);
        }
    },

    COMPACT(Interruption.REPEATABLE) {
        @Override
        String command(Scene scene) {
            return "raftkvctl compact --yes";
        }

        @Override
        boolean isComplete(CommandResult result) {
            // Earlier rounds leave data that was set aside, which the command reports but never deletes.
            return result.succeeded()
                    || (result.is(ExitCode.PARTIAL)
                            && result.output()
                                    .lines()
                                    .filter(line -> line.startsWith("warning"))
                                    .allMatch(line -> line.contains("set-aside data is never deleted")));
        }
    },

    CERTIFICATES(Interruption.REPEATABLE) {
        @Override
        String command(Scene scene) {
            return "raftkvctl tls renew --yes";
        }
    },

    OFFBOARD(Interruption.REPEATABLE) {
        @Override
        void prepare(Scene scene) throws Exception {
            scene.workstation()
                    .require("rm -f leaver.token new.kit; raftkvctl token create leaver" + scene.seed()
                            + " --role admin --out leaver.token");
        }

        @Override
        String command(Scene scene) {
            return "raftkvctl access offboard leaver" + scene.seed()
                    + " --kit new.kit --passphrase-file passphrase --finish --yes";
        }

        @Override
        boolean isComplete(CommandResult result) {
            // "op resume" completes only one of several rotations.
            return result.succeeded() && result.command().contains("access offboard");
        }

        @Override
        boolean isJournaled() {
            return true;
        }

        @Override
        void finish(Scene scene) throws Exception {
            assertThat(scene.workstation()
                            .run("raftkvctl whoami --token-file leaver.token")
                            .exitCode())
                    .isEqualTo(ExitCode.ACCESS_DENIED.value());
        }
    },

    /** Two hosts are lost. A condition other than a lost host affects the survivor. */
    QUORUM(Interruption.JOURNALED, Condition.DOWN, Condition.RETURNING) {
        @Override
        List<String> lostHosts(Scene scene) {
            List<String> others = scene.before().membersExcept(scene.target());
            return scene.deployment().isPoweredOff(scene.target()) ? List.of(scene.target(), others.get(0)) : others;
        }

        @Override
        String command(Scene scene) {
            return quorumRecovery(scene, lostHosts(scene));
        }
    },

    /** All members are lost, and the cluster is recovered on empty hosts. */
    TOTAL_LOSS(Interruption.ALL, Condition.RETURNING) {
        @Override
        void prepare(Scene scene) throws Exception {
            scene.deployment().createKit();
        }

        @Override
        boolean appliesTo(Condition condition) {
            return condition == Condition.RETURNING || !condition.affectsTarget();
        }

        @Override
        List<String> lostHosts(Scene scene) {
            return scene.before().members();
        }

        @Override
        String command(Scene scene) {
            return clusterRecovery(newHosts(scene));
        }

        /** A second administrator knows only the original host names, and a lost node needs a spare host. */
        @Override
        List<String> newHosts(Scene scene) {
            return scene.spec().interruption().losesMachine()
                    ? scene.before().members()
                    : scene.before().spareHosts();
        }

        @Override
        boolean hasTakenEffect(Scene scene, ClusterView now) {
            return now.epoch() > scene.before().epoch()
                    && hasNewMembers(scene, now)
                    && now.members().size() <= Deployment.SIZE;
        }

        @Override
        void finish(Scene scene) throws Exception {
            // The runbook asks for both steps after a recovery.
            scene.workstation().require("systemctl restart client-watcher client-lock1 client-lock2");
            scene.deployment().installContinuousBackup();
        }
    },

    /** A cluster grows and shrinks during one backup chain. It is then lost, and recovered on its own hosts. */
    SHRUNK_TOTAL_LOSS(List.of(Interruption.NONE), Condition.NONE) {
        @Override
        void prepare(Scene scene) throws Exception {
            Workstation workstation = scene.workstation();
            // The values are small and sequential, because the lab's agents encrypt slowly without the optimizing
            // compiler.
            workstation.require("for key in $(seq 256); do head -c 32K /dev/urandom | curl -fsS -X PUT --data-binary @-"
                    + " --cacert .config/raftkvctl/ca/lab/ca.pem --oauth2-bearer $(<.config/raftkvctl/tokens/lab)"
                    + " https://" + scene.before().leader() + ":8080/keys/bulk/$key >/dev/null || exit; done");
            workstation.require("raftkvctl kv delete --prefix bulk/ --yes");
            workstation.run("raftkvctl compact --yes");
            workstation.require("raftkvctl backup create");
            TOTAL_LOSS.prepare(scene);
        }

        @Override
        boolean appliesTo(Condition condition) {
            return condition == Condition.NONE;
        }

        @Override
        List<String> lostHosts(Scene scene) {
            return scene.before().members();
        }

        @Override
        List<String> newHosts(Scene scene) {
            return scene.before().members();
        }

        @Override
        String command(Scene scene) {
            return clusterRecovery(newHosts(scene));
        }

        @Override
        void finish(Scene scene) throws Exception {
            assertThat(scene.workstation().lastResult().output())
                    .as("the plan needs no space for the deleted data")
                    .containsPattern("the restore unpacks \\S+KiB");
            TOTAL_LOSS.finish(scene);
        }
    };

    private final List<Interruption> interruptions;
    private final List<Condition> prescribedFor;

    /** @param prescribedFor the faults during which a runbook prescribes the procedure, or promises that it works */
    Procedure(List<Interruption> interruptions, Condition... prescribedFor) {
        this.interruptions = interruptions;
        this.prescribedFor = List.of(prescribedFor);
    }

    static String clusterRecovery(List<String> hosts) {
        return "raftkvctl recover cluster " + String.join(" ", hosts)
                + " --kit lab.kit --passphrase-file passphrase --package agent.deb --yes";
    }

    static String quorumRecovery(Scene scene, List<String> lost) {
        return "raftkvctl recover quorum --lost " + String.join(",", lost) + " --accept-data-loss="
                + scene.before().clusterId() + " --yes";
    }

    /** Runs on the healthy cluster, before the condition is injected. */
    void prepare(Scene scene) throws Exception {}

    /** Returns the hosts whose loss makes the procedure necessary. They are powered off before the command runs. */
    List<String> lostHosts(Scene scene) {
        return List.of();
    }

    /** Returns the hosts that the command installs in place of other members. */
    List<String> newHosts(Scene scene) {
        return List.of();
    }

    /** Returns whether every new host is a member, unless it was lost. */
    final boolean hasNewMembers(Scene scene, ClusterView now) {
        return newHosts(scene).stream()
                .allMatch(host ->
                        now.members().contains(host) || scene.deployment().isPoweredOff(host));
    }

    abstract String command(Scene scene);

    /** Returns whether the result of the command, or of {@code op resume}, means that the procedure is complete. */
    boolean isComplete(CommandResult result) {
        return result.succeeded();
    }

    /** Returns whether the members, and their epoch, packages and settings, are those of the completed procedure. */
    boolean hasTakenEffect(Scene scene, ClusterView now) throws Exception {
        return true;
    }

    /** Runs the commands that follow the completed procedure, and checks their results. */
    void finish(Scene scene) throws Exception {}

    boolean appliesTo(Condition condition) {
        return true;
    }

    boolean isJournaled() {
        return interruptions.contains(Interruption.ABORT);
    }

    List<Interruption> interruptions() {
        return interruptions;
    }

    List<Condition> prescribedFor() {
        return prescribedFor;
    }
}
