package io.raftkv.ctl.lab.campaign;

import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.base.remedy.Action;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A fault that is present while a procedure runs. */
enum Condition {
    NONE(null) {
        @Override
        void inject(Scene scene) {}

        @Override
        void repair(Scene scene) {}
    },

    /** The agent is stopped. Only a printed command repairs this condition. */
    DOWN("NODE_DOWN|SERVICE_DOWN") {
        @Override
        void inject(Scene scene) throws Exception {
            scene.lab("exec", scene.target(), "systemctl kill --signal KILL raftkv; systemctl stop raftkv");
        }

        @Override
        void repair(Scene scene) {}
    },

    /** A systemd override leaves the agent too few file descriptors, so starting or rebuilding the node cannot help. */
    UNSTARTABLE("NODE_DOWN|RESOURCE_LIMIT", ActionKind.REPAIR_HOST) {
        @Override
        void inject(Scene scene) throws Exception {
            DOWN.inject(scene);
            scene.lab(
                    "exec",
                    scene.target(),
                    "printf '[Service]\\nLimitNOFILE=40\\n' | install -D -m 644 /dev/stdin " + LIMIT_OVERRIDE
                            + "; systemctl daemon-reload; systemctl start --no-block raftkv");
        }

        @Override
        void repair(Scene scene) throws Exception {
            scene.lab("exec", scene.target(), "rm -f " + LIMIT_OVERRIDE + "; systemctl daemon-reload");
        }
    },

    /** The host is paused. It accepts TCP connections, but neither the agent nor sshd responds. */
    FROZEN("NODE_DOWN|HUNG", ActionKind.CHECK_HOST, ActionKind.REPAIR_HOST) {
        @Override
        void inject(Scene scene) throws Exception {
            scene.lab("freeze", scene.target());
        }

        @Override
        void repair(Scene scene) throws Exception {
            scene.lab("freeze", scene.target(), "off");
        }
    },

    STALLED("DISK_STALLED", ActionKind.REPAIR_HOST) {
        @Override
        void inject(Scene scene) throws Exception {
            scene.lab("disk", scene.target(), "stall");
        }

        @Override
        void repair(Scene scene) throws Exception {
            scene.lab("disk", scene.target(), "resume");
        }
    },

    FULL("DISK_RESERVE", ActionKind.FREE_SPACE) {
        @Override
        void inject(Scene scene) throws Exception {
            scene.lab("disk", scene.target(), "fill");
        }

        @Override
        void repair(Scene scene) throws Exception {
            scene.lab("disk", scene.target(), "free");
        }
    },

    /** The node is isolated from all other hosts except the workstation. */
    PARTITIONED("NO_VOTE", ActionKind.CHECK_NETWORK) {
        @Override
        void inject(Scene scene) throws Exception {
            scene.lab("partition", scene.target());
        }

        /** By default, a procedure waits five minutes for a restarted node to rejoin. */
        @Override
        String options() {
            return " --timeout 40s";
        }

        @Override
        void repair(Scene scene) throws Exception {
            scene.lab("heal");
        }
    },

    /** The repository's file system is full. */
    REPOSITORY("BACKUP_LAGGING|BACKUP_FAILING", ActionKind.INSPECT) {
        @Override
        void inject(Scene scene) throws Exception {
            scene.lab("exec", Workstation.HOST, "! cat /dev/zero >/srv/filler");
        }

        @Override
        void repair(Scene scene) throws Exception {
            scene.lab("exec", Workstation.HOST, "rm /srv/filler");
        }

        @Override
        boolean affectsTarget() {
            return false;
        }
    },

    /** A round trip between the workstation and any host takes 500 ms. */
    SLOW(null) {
        @Override
        void inject(Scene scene) throws Exception {
            scene.lab("slow", Workstation.HOST, "250");
        }

        @Override
        void repair(Scene scene) throws Exception {
            scene.lab("heal");
        }
    },

    /** Two members have restarted with each other's IP addresses, and the other hosts' DNS records were updated late. */
    EXCHANGED(null) {
        @Override
        void inject(Scene scene) throws Exception {
            List<String> moved = scene.before().membersExcept(scene.target());
            scene.lab("exchange", moved.get(0), moved.get(1));
            for (String host : moved) {
                String ready = "curl -fs -m 5 --cacert /etc/raftkv/tls/ca.pem https://" + host + ":8080/ready";
                Await.that(
                        host + " is ready at its new address",
                        Duration.ofSeconds(90),
                        () -> scene.deployment().lab().run("exec", host, ready).status() == 0);
            }
            Await.that(
                    scene.target() + " reports that its outdated addresses prevent reads",
                    Duration.ofSeconds(60),
                    () -> scene.workstation().query("raftkvctl status -o json").contains(HealthProblem.READS_FAILING));
            scene.lab("heal");
            scene.workstation().require("raftkvctl wait --for=healthy --timeout 30s");
        }

        @Override
        void repair(Scene scene) {}
    },

    /** The host is off during the procedure. It then boots with its old data, as do all other lost hosts. */
    RETURNING("NODE_DOWN", ActionKind.CHECK_HOST) {
        @Override
        void inject(Scene scene) throws Exception {
            scene.deployment().powerOff(scene.target());
        }

        @Override
        void repair(Scene scene) throws Exception {
            scene.deployment().powerOnAll();
        }
    };

    private static final String LIMIT_OVERRIDE = "/etc/systemd/system/raftkv.service.d/limit.conf";

    private final String findingCodes;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<ActionKind> repairs;

    /**
     * @param findingCodes a pattern for the codes that report the fault, or null if the cluster must remain healthy
     * @param repairs the manual actions that ask for {@link #repair}
     */
    Condition(String findingCodes, ActionKind... repairs) {
        this.findingCodes = findingCodes;
        this.repairs = Set.of(repairs);
    }

    abstract void inject(Scene scene) throws Exception;

    /** Makes the repair that no {@code raftkvctl} command can make. */
    abstract void repair(Scene scene) throws Exception;

    /** Returns the options to append to a procedure's commands. */
    String options() {
        return "";
    }

    boolean isProblem() {
        return findingCodes != null;
    }

    boolean affectsTarget() {
        return isProblem();
    }

    boolean isReportedBy(Finding finding, String target) {
        return finding.code().matches(findingCodes)
                && (!affectsTarget() || finding.node().equals(target));
    }

    boolean isRepairedBy(Action action) {
        return repairs.contains(action.kind());
    }
}
