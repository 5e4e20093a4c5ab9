package io.raftkv.ctl.base.cluster;

/** Identifies a kind of {@link ClusterFinding}. The names appear in the output, and never change. */
public enum FindingCode {
    STANDALONE_NODE(Rank.SPLIT_BRAIN, "ServiceDown"),
    FORMER_HOST_RUNNING(Rank.SPLIT_BRAIN, "total-loss"),
    FORMER_MEMBER(Rank.SPLIT_BRAIN, "quorum-loss"),
    EPOCH_CONFLICT(Rank.SPLIT_BRAIN, "quorum-loss"),
    CERTIFICATE(Rank.HOST, "CertificateExpiresSoon"),
    CLOCK_WRONG(Rank.HOST, "health"),
    VOLUME_NOT_MOUNTED(Rank.HOST, "ServiceDown"),
    DISK_STALLED(Rank.HOST, "DiskStalled"),
    DISK_RESERVE(Rank.HOST, "DataDiskFillsIn4Hours"),
    INODES(Rank.HOST, "DataDiskFillsIn4Hours"),
    DATA_OWNER(Rank.HOST, "ServiceDown"),
    PORT_TAKEN(Rank.HOST, "ServiceDown"),
    RESOURCE_LIMIT(Rank.HOST, "ServiceDown"),
    NAME_RESOLUTION(Rank.HOST, "create"),
    SERVICE_DOWN(Rank.SERVICE, "ServiceDown"),
    NOT_CONFIGURED(Rank.SERVICE, "ServiceDown"),
    HOST_WAITING(Rank.GUARD, "health"),
    NODE_DOWN(Rank.NODE, "ServiceDown"),
    DATA_DIFFERS(Rank.DATA, "RaftReplicaDivergence"),
    MIXED_CLUSTERS(Rank.DATA, "RaftSplitBrain"),
    NO_VOTE(Rank.DATA, "RaftQuorumAtRisk"),
    NO_LEADER(Rank.LEADER, "RaftNoLeader"),
    DATA_CORRUPTION(Rank.DEGRADATION, "health"),
    NODE_DRAINED(Rank.DEGRADATION, "restart"),
    MEMBERSHIP_CHANGE(Rank.DEGRADATION, "join"),
    SLOW_DISK(Rank.DEGRADATION, "WalFsyncSlow"),
    SLOW_NETWORK(Rank.DEGRADATION, "HighWriteLatency"),
    SNAPSHOTS_FAIL(Rank.DEGRADATION, "SnapshotFailing"),
    COMPACTION_OFF(Rank.DEGRADATION, "HighWALSegmentCount"),
    ALL_DRAINED(Rank.OTHER, "restart"),
    AWAITING_QUORUM(Rank.OTHER, "RaftNoLeader"),
    BACKUP_AGE(Rank.OTHER, "BackupTooOld"),
    BACKUP_BROKEN(Rank.OTHER, "repository"),
    BACKUP_FAILING(Rank.OTHER, "BackupLagging"),
    BACKUP_FORK(Rank.OTHER, "branches"),
    BACKUP_LAGGING(Rank.OTHER, "BackupLagging"),
    CACHE_HIT_RATE(Rank.OTHER, "LowCacheHitRate"),
    CLIENT_LIMIT(Rank.OTHER, "overload"),
    CLOCKS(Rank.OTHER, "health"),
    CONNECTION_LIMIT(Rank.OTHER, "overload"),
    DISK(Rank.OTHER, "DataDiskFillsIn4Hours"),
    DISK_ERRORS(Rank.OTHER, "WalErrors"),
    DISK_FILLS(Rank.OTHER, "DataDiskFillsIn14Days"),
    DISK_SLOWER(Rank.OTHER, "anomalies"),
    DOUBTFUL_SETTING(Rank.OTHER, "config-apply"),
    DRILL_AGE(Rank.OTHER, "DrillTooOld"),
    ELECTIONS(Rank.OTHER, "FrequentLeaderChanges"),
    ETCD_CLIENT_CA_MISSING(Rank.OTHER, "kubernetes"),
    ETCD_PORT_MISSING(Rank.OTHER, "kubernetes"),
    ETCD_REQUEST_SIZE(Rank.OTHER, "kubernetes"),
    ETCD_WITHOUT_HISTORY(Rank.OTHER, "kubernetes"),
    EVEN_VOTERS(Rank.OTHER, "join"),
    FORMER_HOST_UNIDENTIFIED(Rank.OTHER, "total-loss"),
    GETS_SLOWER(Rank.OTHER, "anomalies"),
    HALF_CLOSED(Rank.OTHER, "access"),
    HOST_KEY_CHANGED(Rank.OTHER, "hosts"),
    HUNG(Rank.OTHER, "InstanceRestarting"),
    JAVA_UPDATED(Rank.OTHER, "restart"),
    LAG(Rank.OTHER, "FollowerLag"),
    LOG_CLOCK(Rank.OTHER, "point-in-time"),
    LOG_ENTRIES(Rank.OTHER, "RaftLogGrowing"),
    LOG_SEGMENTS(Rank.OTHER, "HighWALSegmentCount"),
    LOG_SIZE(Rank.OTHER, "DiskSpaceCritical"),
    MEMORY_FILLS(Rank.OTHER, "anomalies"),
    MEMORY_LIMIT(Rank.OTHER, "InstanceRestarting"),
    MIXED_VERSIONS(Rank.OTHER, "upgrade"),
    MORE_FAILURES(Rank.OTHER, "anomalies"),
    NETWORK_SLOWER(Rank.OTHER, "anomalies"),
    NODE_DEGRADED(Rank.OTHER, "health"),
    NONVOTER_AVAILABLE(Rank.OTHER, "replace"),
    NO_MEMBER(Rank.OTHER, "join"),
    NO_REDUNDANCY(Rank.OTHER, "join"),
    OLD_DATA(Rank.OTHER, "DataDiskFillsIn4Hours"),
    OPERATION_INTERRUPTED(Rank.OTHER, "interrupted"),
    OPERATION_RUNNING(Rank.OTHER, "interrupted"),
    PUTS_SLOWER(Rank.OTHER, "anomalies"),
    REPOSITORY(Rank.OTHER, "repository"),
    RESTARTS(Rank.OTHER, "InstanceRestarting"),
    ROTATION_UNFINISHED(Rank.OTHER, "secret"),
    SESSION_WITHOUT_TTL(Rank.OTHER, "consul"),
    SETTINGS_DIFFER(Rank.OTHER, "config-apply"),
    SNAPSHOT_DAMAGED(Rank.OTHER, "SnapshotDamaged"),
    SWAP_UNFINISHED(Rank.OTHER, "spares"),
    SWAP_WAITING(Rank.OTHER, "spares"),
    TOKEN(Rank.OTHER, "tokens"),
    TOKEN_EXPIRY(Rank.OTHER, "TokenExpiresSoon"),
    VOTERS_NOT_SPREAD(Rank.OTHER, "VotersNotSpread"),
    VOTER_SWAPPED(Rank.OTHER, "spares"),
    WRITES_FAIL(Rank.OTHER, "ProposalsFailing"),
    WRITES_THROTTLED(Rank.OTHER, "HighWriteLatency"),
    WRITE_LATENCY(Rank.OTHER, "HighWriteLatency");

    /** The order of repair. Each rank can cause the later ranks' problems, or make their remedies fail. */
    public enum Rank {
        SPLIT_BRAIN,
        HOST,
        SERVICE,
        GUARD,
        NODE,
        DATA,
        LEADER,
        DEGRADATION,
        OTHER
    }

    private final Rank rank;
    private final String runbook;

    FindingCode(Rank rank, String runbook) {
        this.rank = rank;
        this.runbook = runbook;
    }

    public Rank rank() {
        return rank;
    }

    /** Returns the page's name for {@code raftkvctl runbook show}. */
    public String runbook() {
        return runbook;
    }
}
