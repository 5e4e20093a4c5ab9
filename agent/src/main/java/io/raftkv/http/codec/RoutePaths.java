package io.raftkv.http.codec;

/** The paths that request dispatch treats differently from other routes. */
public final class RoutePaths {
    /** Called only by other agents. */
    public static final String HELLO = "/cluster/hello";

    /** Called only by followers, with a batch of their clients' writes. */
    public static final String FORWARD = "/cluster/forward";

    public static final String WATCH = "/watch";
    public static final String SESSIONS = "/sessions";

    public static final String ETCD_PREFIX = "/etcdserverpb.";
    public static final String ETCD_LOCK = "/v3lockpb.Lock/";
    public static final String ETCD_ELECTION = "/v3electionpb.Election/";
    public static final String ETCD_AUTHENTICATE = ETCD_PREFIX + "Auth/Authenticate";

    private RoutePaths() {}

    public static boolean isEtcdRpc(String path) {
        return path.startsWith(ETCD_PREFIX) || path.startsWith(ETCD_LOCK) || path.startsWith(ETCD_ELECTION);
    }
}
