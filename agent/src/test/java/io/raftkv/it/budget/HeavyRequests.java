package io.raftkv.it.budget;

import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.txnOf;
import static io.raftkv.it.clients.EtcdMessages.utf8;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.ibm.etcd.api.LeaseGrantRequest;
import com.ibm.etcd.api.LeaseKeepAliveRequest;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RequestOp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Lists each route's largest requests, and the requests that make the agent hold the most for their size. */
final class HeavyRequests {
    /** The default of {@code limits.max_request_size}. */
    static final int BODY_BYTES = 1 << 20;

    static final String LARGE_VALUE = "x".repeat(BODY_BYTES);

    /** JSON needs six bytes for each of these characters. */
    static final String ESCAPED_VALUE = "\1".repeat(BODY_BYTES);

    /** The number of keys below {@code large/}, which together fill the read cache. */
    static final int LARGE_KEYS = 16;

    /** The number of keys below {@code small/}. */
    static final int SMALL_KEYS = 10_000;

    private static final int RPC_BYTES = (1536 << 10) - 64;
    private static final String UUID = "00000000-0000-0000-0000-000000000000";

    private final Map<String, List<HeavyRequest>> byRoute = new LinkedHashMap<>();
    private final boolean withSlowVariants;
    private String route;

    /** @param expected the outcome that at least one client must get, which shows that the request does its work */
    record HeavyRequest(String description, String expected, Function<HeavyClient, String> send) {}

    private HeavyRequests(boolean withSlowVariants) {
        this.withSlowVariants = withSlowVariants;
    }

    /** Returns the requests by their route's method and template. */
    static Map<String, List<HeavyRequest>> byRoute(boolean withSlowVariants) {
        HeavyRequests requests = new HeavyRequests(withSlowVariants);
        requests.addNative();
        requests.addConsul();
        requests.addEtcd();
        requests.addAdministrative();
        return requests.byRoute;
    }

    private void addNative() {
        route("GET /keys/{key}").get("/keys/large/0", 200).get("/keys/large/1?wait=1s", 200);
        route("HEAD /keys/{key}").get("/keys/large/0", 200);
        route("PUT /keys/{key}").send("/keys/written", LARGE_VALUE, 201);
        route("DELETE /keys/{key}").send("/keys/absent", LARGE_VALUE, 204);
        route("GET /keys")
                .get("/keys?prefix=large/&values=true", 200)
                .slow()
                .get("/keys?prefix=escaped&values=true", 200)
                .get("/keys?prefix=small/&values=true&limit=10000&pin_revision=true", 200);
        route("GET /export").get("/export?start=large/0&end=large/10", 200);
        route("GET /changes").get("/changes?limit=10000", 200);
        route("GET /watch")
                .get("/watch?key=large/0&initial=true&wait=1s", 200)
                .open("/watch?initial=true&prefix=small/", 200);
        route("POST /batch")
                .send("/batch", array("{'operations':[%s]}", 33_000, "{'op':'delete','key':'absent'}"), 200)
                .send(
                        "/batch",
                        "{'operations':[{'op':'put','key':'written','value':'" + LARGE_VALUE.substring(64) + "'}]}",
                        200)
                .send("/batch", array("{'operations':[%s]}", BODY_BYTES / 3 - 10, "{}"), 413)
                .send("/batch", "{'conditions':[{'key':'escaped','exists':false}],'show_current':true}", 412);
        route("POST /batch/get")
                .send("/batch/get", "{'keys':['large/0','large/1','escaped']}", 413)
                .send("/batch/get", array("{'keys':[%s]}", 1000, "'small/0'"), 200);
        route("GET /sessions").get("/sessions?limit=10000", 200);
        route("POST /sessions").send("/sessions?ttl=60s", "", 201).send("/sessions?ttl=60s", LARGE_VALUE, 400);
        route("PUT /sessions").get("/sessions?session=1", 409);
        route("DELETE /sessions").get("/sessions?session=1", 409);
    }

    private void addConsul() {
        String get = "{'KV':{'Verb':'get','Key':'large/0'}}";
        String set = "{'KV':{'Verb':'set','Key':'written'}}";
        route("GET /v1/kv/{key}").get("/v1/kv/large/0?index=1", 200).get("/v1/kv/small/?recurse", 200);
        route("PUT /v1/kv/{key}").send("/v1/kv/written", LARGE_VALUE, 200);
        route("DELETE /v1/kv/{key}").send("/v1/kv/absent?recurse", LARGE_VALUE, 200);
        route("PUT /v1/txn")
                .send("/v1/txn", array("[%s]", 7, get), 413)
                .send("/v1/txn", array("[" + set + ",%s]", 4, get), 200)
                .slow();
        route("PUT /v1/session/create").send("/v1/session/create", padded(array("{'x':[%s]}", 8000, "{}")), 200);
        route("PUT /v1/session/renew/{id}").send("/v1/session/renew/" + UUID, LARGE_VALUE, 404);
        route("PUT /v1/session/destroy/{id}").send("/v1/session/destroy/" + UUID, LARGE_VALUE, 200);
        route("GET /v1/session/info/{id}").get("/v1/session/info/" + UUID, 200);
        route("GET /v1/session/node/{node}").get("/v1/session/node/node1", 200);
        plainGets("/v1/session/list", "/v1/status/leader", "/v1/status/peers", "/v1/agent/self");
    }

    private void addEtcd() {
        RequestOp[] reads = Collections.nCopies(7, op(rangeOf("large/0"))).toArray(RequestOp[]::new);
        etcd("KV/Range")
                .rpc(prefixOf("large/").setLimit(2), "OK")
                .slow()
                .rpc(prefixOf("large/1"), "OK")
                .slow()
                .rpc(prefixOf("small/").setSortTarget(RangeRequest.SortTarget.VALUE), "OK")
                .send("/v3/kv/range", "{'key':'bGFyZ2UvMA=='}", 200)
                .slow();
        etcd("KV/Put")
                .rpc(putOf("written", "x".repeat(RPC_BYTES)).setPrevKv(true), "OK")
                .send("/v3/kv/put", "{'key':'d3JpdHRlbg==','value':'" + "x".repeat(RPC_BYTES / 3 * 4) + "'}", 200)
                .slow();
        etcd("KV/DeleteRange").rpc(padded(deleteOf(prefixOf("absent")).setPrevKv(true)), "OK");
        etcd("KV/Txn")
                .rpc(txnOf(reads), "OK")
                .slow()
                .rpc(txnOf(reads).addSuccess(op(putOf("written", ""))), "OK")
                .slow()
                .rpc(txnOf(reads[0], reads[1], op(putOf("written", ""))), "OK")
                .rpc(txnOf(reads[0], op(putOf("written", ""))), "OK")
                .slow();
        etcd("Watch/Watch").rpc(create(watchOf("large/").setStartRevision(2).setPrevKv(true)).toBuilder(), "OK");
        etcd("Lease/LeaseGrant").rpc(padded(LeaseGrantRequest.newBuilder().setTTL(3600)), "OK");
        etcd("Lease/LeaseKeepAlive").rpc(LeaseKeepAliveRequest.newBuilder().setID(1), "OK");

        // These RPCs have only small fields, so their largest requests consist of a field that the agent ignores.
        Message.Builder padding = padded(Empty.newBuilder());
        etcd("KV/Compact").rpc(padding, "OUT_OF_RANGE");
        etcd("Lease/LeaseRevoke").rpc(padding, "NOT_FOUND").slow();
        etcd("Auth/Authenticate").rpc(padding, "INVALID_ARGUMENT").slow();
        for (String name : List.of(
                "Lease/LeaseRenew",
                "Lease/LeaseTimeToLive",
                "Lease/LeaseLeases",
                "Cluster/MemberList",
                "Maintenance/Status",
                "Maintenance/Alarm")) {
            etcd(name).rpc(padding, "OK").slow();
        }
        route("POST /v3lockpb.Lock/Lock").rpc(padding, "INVALID_ARGUMENT");
        route("POST /v3lockpb.Lock/Unlock").rpc(padding, "INVALID_ARGUMENT").slow();
        route("POST /v3electionpb.Election/Campaign")
                .rpc(padding, "INVALID_ARGUMENT")
                .slow();
        route("POST /v3electionpb.Election/Observe")
                .rpc(padding, "INVALID_ARGUMENT")
                .slow();
        route("POST /v3electionpb.Election/Leader").rpc(padding, "UNKNOWN").slow();
        route("POST /v3electionpb.Election/Proclaim").rpc(padding, "UNKNOWN").slow();
        route("POST /v3electionpb.Election/Resign").rpc(padding, "UNKNOWN").slow();
    }

    private void addAdministrative() {
        plainGets(
                "/health", "/ready", "/metrics", "/version", "/stats", "/whoami", "/cluster/nodes", "/cluster/leader");
        plainGets("/admin/revisions", "/admin/consul", "/admin/lease", "/admin/records", "/admin/tokens");
        plainGets("/admin/access", "/admin/events", "/admin/history", "/admin/threads", "/admin/drain");
        plainGets("/admin/backup/position", "/admin/hash", "/admin/wal", "/admin/config", "/admin/log-level");
        route("GET /admin/usage").get("/admin/usage?prefixes=true", 200);
        route("GET /admin/audit").get("/admin/audit?limit=1000", 200);
        route("GET /admin/backup").open("/admin/backup", 200);

        paddedJson("PUT /admin/revisions", "{}", 200);
        paddedJson("PUT /admin/consul", "{}", 200).slow();
        paddedJson("PUT /admin/log-level", "{'level':'info'}", 200).slow();
        paddedJson("POST /admin/snapshot", "", 200);
        paddedJson("POST /admin/compact", "", 200).slow();
        route("PUT /admin/records").send("/admin/records?name=a", array("{'a':[%s]}", 5000, "{}"), 204);
        route("DELETE /admin/records").get("/admin/records?name=a", 204);
        route("DELETE /admin/tokens").get("/admin/tokens?name=absent", 404);
        route("DELETE /admin/backup/position").get("/admin/backup/position?repository=absent", 400);
        route("PUT /admin/lease").get("/admin/lease", 400);
        route("DELETE /admin/lease").get("/admin/lease", 400);
        route("POST /admin/undrain").get("/admin/undrain", 200);

        // These requests are parsed completely and then rejected, because they would change the cluster under test.
        paddedJson("POST /admin/tokens", array("{'grants':[%s]}", 30_000, "{'role':'read'}"), 400);
        paddedJson("PUT /admin/tokens", "{}", 400).slow();
        paddedJson("POST /admin/lease", "{}", 400).slow();
        paddedJson("PUT /admin/backup/position", "{}", 400).slow();
        paddedJson("POST /cluster/forward", "{}", 400);
        paddedJson("POST /cluster/events", "{'records':[]}", 403);
        for (String name : List.of("hello", "join", "remove", "promote")) {
            paddedJson("POST /cluster/" + name, "{}", 400).slow();
        }
        paddedJson("POST /cluster/transfer", "{'node_id':'absent'}", 404).slow();

        // This route has no body, and its purpose is to stop serving the other client.
        route("POST /admin/drain");
    }

    private HeavyRequests route(String methodAndTemplate) {
        route = methodAndTemplate;
        byRoute.put(route, new ArrayList<>());
        return this;
    }

    /** Marks the last request as a variant that only the release gate sends, because it takes long. */
    private HeavyRequests slow() {
        if (!withSlowVariants) {
            byRoute.get(route).remove(byRoute.get(route).size() - 1);
        }
        return this;
    }

    private HeavyRequests etcd(String rpc) {
        return route("POST /etcdserverpb." + rpc);
    }

    private void plainGets(String... paths) {
        for (String path : paths) {
            route("GET " + path).get(path, 200);
        }
    }

    private HeavyRequests paddedJson(String methodAndPath, String json, int status) {
        return route(methodAndPath).send(methodAndPath.split(" ")[1], padded(json), status);
    }

    /** Adds a request without a body. */
    private HeavyRequests get(String target, int status) {
        return http(target, null, status, true);
    }

    /** Adds a request whose client reads only the headers of a stream. */
    private HeavyRequests open(String target, int status) {
        return http(target, null, status, false);
    }

    /** @param body may have single instead of double quotes */
    private HeavyRequests send(String target, String body, int status) {
        return http(target, body.replace('\'', '"').getBytes(UTF_8), status, true);
    }

    private HeavyRequests http(String target, byte[] body, int status, boolean readsStream) {
        String method = route.split(" ")[0];
        return add(target, Integer.toString(status), client -> client.http(method, target, body, readsStream));
    }

    private HeavyRequests rpc(Message.Builder request, String status) {
        String path = route.split(" ")[1];
        Message message = request.build();
        return add(path, status, client -> client.rpc(path, message));
    }

    private HeavyRequests add(String target, String expected, Function<HeavyClient, String> send) {
        List<HeavyRequest> requests = byRoute.get(route);
        requests.add(
                new HeavyRequest(route.split(" ")[0] + " " + target + " #" + (requests.size() + 1), expected, send));
        return this;
    }

    static String array(String format, int count, String element) {
        return format.formatted(IntStream.range(0, count).mapToObj(i -> element).collect(Collectors.joining(",")));
    }

    private static String padded(String json) {
        return json + " ".repeat(BODY_BYTES - json.length());
    }

    private static Message.Builder padded(Message.Builder message) {
        UnknownFieldSet.Field padding = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(utf8("x".repeat(RPC_BYTES)))
                .build();
        return message.setUnknownFields(
                UnknownFieldSet.newBuilder().addField(1000, padding).build());
    }
}
