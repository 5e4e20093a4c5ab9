package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.StopCause;
import io.raftkv.node.bootstrap.ModeledStart;
import java.util.Optional;

/** One host in {@link AdviceModelTest}. The fields are its true state, which raftkvctl sees only in part. */
final class ModelNode {
    enum Role {
        VOTER,
        SPARE,
        /** A former spare whose promotion is the last step of a swap. */
        SUCCESSOR
    }

    enum Power {
        ON,
        OFF,
        LOST
    }

    enum Config {
        MEMBER,
        PACKAGED,
        NOT_INSTALLED
    }

    enum Data {
        INTACT,
        NONE,
        CORRUPT,
        STALE,
        COPIED,
        STANDALONE
    }

    /** A service that is {@code RESTARTING} is in a crash loop, which ends as soon as its cause is gone. */
    enum Service {
        STOPPED,
        RESTARTING,
        /** The agent has no data, and keeps asking to join until a leader rejects it. */
        JOINING,
        RUNNING,
        FROZEN
    }

    enum Fault {
        NONE,
        DISK_FULL,
        SMALL_HEAP,
        BAD_CONFIG,
        UNKNOWN_EXIT,
        UNMOUNTED,
        DRAINED,
        HTTP_BLOCKED,
        HTTP_HUNG,
        PLAINTEXT
    }

    /** The initial conditions. */
    enum Condition {
        HEALTHY(Data.INTACT, Service.RUNNING),
        STOPPED(Data.INTACT, Service.STOPPED),
        FROZEN(Data.INTACT, Service.FROZEN),
        POWERED_OFF(Data.INTACT, Service.RESTARTING),
        LOST(Data.INTACT, Service.STOPPED),
        DRAINED(Fault.DRAINED, Service.RUNNING),
        /** Only the workstation cannot connect. */
        HTTP_BLOCKED(Fault.HTTP_BLOCKED, Service.RUNNING),
        /** Raft works, but no HTTP request is answered. */
        HTTP_HUNG(Fault.HTTP_HUNG, Service.RUNNING),
        DISK_FULL(Fault.DISK_FULL, Service.RESTARTING),
        SMALL_HEAP(Fault.SMALL_HEAP, Service.RESTARTING),
        BAD_CONFIG(Fault.BAD_CONFIG, Service.RESTARTING),
        UNKNOWN_EXIT(Fault.UNKNOWN_EXIT, Service.RESTARTING),
        /** The data is intact, but its volume is not mounted. */
        UNMOUNTED(Fault.UNMOUNTED, Service.STOPPED),
        ERASED(Data.NONE, Service.STOPPED),
        ERASED_AND_STARTED(Data.NONE, Service.JOINING),
        GUARDED(Data.NONE, Service.STOPPED),
        CORRUPT(Data.CORRUPT, Service.RESTARTING),
        FENCED(Data.STALE, Service.RUNNING),
        COPIED(Data.COPIED, Service.RESTARTING),
        CONFIG_LOST(Config.PACKAGED, Data.INTACT, Service.STOPPED),
        UNINSTALLED(Config.NOT_INSTALLED, Data.NONE, Service.STOPPED),
        REINSTALLED(Config.PACKAGED, Data.NONE, Service.STOPPED),
        REINSTALLED_AND_ENABLED(Config.PACKAGED, Data.NONE, Service.RESTARTING),
        STANDALONE(Config.PACKAGED, Data.STANDALONE, Service.RUNNING),
        /** The workstation's context uses TLS, so it cannot connect to the standalone node. */
        STANDALONE_WITHOUT_TLS(Config.PACKAGED, Data.STANDALONE, Service.RUNNING, Fault.PLAINTEXT);

        private final Config config;
        private final Data data;
        private final Service service;
        private final Fault fault;

        Condition(Data data, Service service) {
            this(Config.MEMBER, data, service);
        }

        Condition(Config config, Data data, Service service) {
            this(config, data, service, Fault.NONE);
        }

        Condition(Fault fault, Service service) {
            this(Config.MEMBER, Data.INTACT, service, fault);
        }

        Condition(Config config, Data data, Service service, Fault fault) {
            this.config = config;
            this.data = data;
            this.service = service;
            this.fault = fault;
        }
    }

    final String id;
    Power power;
    Config config;
    Data data;
    Service service;
    Fault fault;
    boolean guarded;
    boolean member = true;

    /** Whether the agent has begun to join, which prevents a bootstrap. */
    boolean hasJoiningFile;

    Role role = Role.VOTER;

    /** Whether the process has had no leader since it started, and so lists only the members of its first snapshot. */
    boolean restarted;

    ModelNode(String id, Condition condition) {
        this.id = id;
        become(condition);
    }

    void become(Condition condition) {
        power = condition == Condition.LOST ? Power.LOST : condition == Condition.POWERED_OFF ? Power.OFF : Power.ON;
        config = condition.config;
        data = condition.data;
        service = condition.service;
        fault = condition.fault;
        guarded = condition == Condition.GUARDED;
        hasJoiningFile = service == Service.JOINING;
        restarted = false;
    }

    boolean runs() {
        return power == Power.ON && service == Service.RUNNING;
    }

    boolean votes() {
        return replicates() && role == Role.VOTER;
    }

    boolean replicates() {
        return runs() && member && data == Data.INTACT;
    }

    boolean responds() {
        return runs() && fault != Fault.HTTP_BLOCKED && fault != Fault.HTTP_HUNG && fault != Fault.PLAINTEXT;
    }

    /** Returns whether the node can vote again without losing anything. */
    boolean keepsData() {
        return member && data == Data.INTACT && power != Power.LOST;
    }

    /** Returns the cause with which the agent exits before it applies the start rules. */
    Optional<StopCause> crash() {
        return Optional.ofNullable(
                switch (fault) {
                    case DISK_FULL -> StopCause.NO_SPACE;
                    case SMALL_HEAP -> StopCause.HEAP_FULL;
                    case BAD_CONFIG -> StopCause.BAD_CONFIG;
                    case UNKNOWN_EXIT, UNMOUNTED -> StopCause.UNKNOWN;
                    default -> null;
                });
    }

    /** Applies the agent's start rules. The first node has {@code raft.bootstrap: true}. */
    ModeledStart start(boolean receivesRaftRequests) {
        boolean raftEnabled = config == Config.MEMBER;
        ModeledStart.Files files = switch (data) {
            case NONE -> ModeledStart.Files.NONE;
            case CORRUPT -> ModeledStart.Files.CORRUPT_LOG;
            case COPIED -> ModeledStart.Files.OTHER_IDENTITY;
            case INTACT, STALE -> raftEnabled ? ModeledStart.Files.INTACT : ModeledStart.Files.OTHER_IDENTITY;
            case STANDALONE -> raftEnabled ? ModeledStart.Files.OTHER_IDENTITY_ALONE : ModeledStart.Files.INTACT;
        };
        return ModeledStart.of(
                files,
                raftEnabled,
                raftEnabled && id.equals("node1") && !hasJoiningFile,
                receivesRaftRequests && member);
    }

    String http() {
        return "http://" + id + ":8080";
    }

    String address() {
        return id + ":7000";
    }

    @Override
    public String toString() {
        return String.join(" ", id, power.name(), config.name(), data.name(), service.name(), fault.name())
                + (role == Role.VOTER ? "" : " " + role)
                + (hasJoiningFile ? " joining" : "")
                + (guarded ? " guarded" : "")
                + (member ? "" : " removed")
                + (restarted ? " restarted" : "");
    }
}
