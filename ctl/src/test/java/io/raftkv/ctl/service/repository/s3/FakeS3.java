package io.raftkv.ctl.service.repository.s3;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.service.repository.storage.LocalArchiveCache;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.util.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An in-memory S3 server with one bucket and fault injection. It does not verify signatures. */
public final class FakeS3 implements Closeable {
    private static final Pattern RETAIN_UNTIL = Pattern.compile("<RetainUntilDate>(.*)</RetainUntilDate>");

    private final HttpServer server;
    private final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();
    private final Map<String, Map<Integer, byte[]>> uploads = new ConcurrentSkipListMap<>();
    /** All object versions, newest first, which is the order in which S3 lists them. */
    private final List<Version> versions = new CopyOnWriteArrayList<>();

    private final AtomicInteger written = new AtomicInteger();
    /** The Object Lock retain-until dates, keyed by version ID. */
    private final Map<String, Instant> locks = new ConcurrentHashMap<>();

    private volatile Interceptor interceptor = request -> null;
    private final AtomicInteger skippedDeleteMarkers = new AtomicInteger();
    private volatile boolean deniesVersionDeletion;
    private volatile Duration addedAge = Duration.ZERO;

    public FakeS3() throws IOException {
        this(HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50));
    }

    /**
     * @param server an HTTP or HTTPS server that has not been started
     */
    FakeS3(HttpServer server) {
        this.server = server;
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /**
     * @param content the object's content, or {@code null} for a delete marker
     */
    private record Version(String key, String id, byte[] content, Instant written) {}

    private Version current(String key) {
        return versions.stream()
                .filter(version -> version.key().equals(key))
                .findFirst()
                .orElseThrow();
    }

    private void handleRetention(HttpExchange exchange, Request request, byte[] body) throws IOException {
        String id =
                request.query().getOrDefault("versionId", current(request.key()).id());
        if (request.method().equals("GET")) {
            String until = String.valueOf(locks.get(id));
            send(
                    exchange,
                    locks.containsKey(id) ? 200 : 404,
                    xml("Retention", "<Mode>COMPLIANCE</Mode><RetainUntilDate>" + until + "</RetainUntilDate>"));
            return;
        }
        if (!exchange.getRequestHeaders().containsKey("Content-MD5")) {
            send(exchange, 400, xml("Error", "<Code>InvalidRequest</Code><Message>Missing Content-MD5</Message>"));
            return;
        }
        Matcher until = RETAIN_UNTIL.matcher(new String(body, StandardCharsets.UTF_8));
        boolean extendsRetention =
                until.find() && !Instant.parse(until.group(1)).isBefore(locks.getOrDefault(id, Instant.MIN));
        if (extendsRetention) {
            locks.put(id, Instant.parse(until.group(1)));
        }
        send(
                exchange,
                extendsRetention ? 200 : 403,
                extendsRetention ? new byte[0] : xml("Error", "<Code>AccessDenied</Code>"));
    }

    /**
     * Simulates an attacker with full permissions: deletes all unlocked versions and adds delete markers for the rest.
     */
    void deleteEverythingPossible() {
        versions.removeIf(
                version -> locks.getOrDefault(version.id(), Instant.MIN).isBefore(Instant.now()));
        objects.clear();
        versions.stream().map(Version::key).distinct().toList().forEach(key -> addVersion(key, null));
    }

    /** Expires all Object Lock retention periods. */
    void expireLocks() {
        locks.replaceAll((version, until) -> Instant.now().minusSeconds(1));
    }

    /** Stores a new version of an object, or a delete marker if {@code content} is {@code null}. */
    synchronized void addVersion(String key, byte[] content) {
        versions.add(0, new Version(key, "v" + written.incrementAndGet(), content, Instant.now()));
        if (content == null) {
            objects.remove(key);
        } else {
            objects.put(key, content);
        }
    }

    /**
     * @param key the object's key without the bucket name, or {@code ""} for a request to the bucket
     */
    record Request(String method, String key, Map<String, String> query) {
        boolean completesUpload() {
            return method.equals("POST") && query.containsKey("uploadId");
        }

        boolean abortsUpload() {
            return method.equals("DELETE") && query.containsKey("uploadId");
        }

        boolean uploadsPart() {
            return method.equals("PUT") && query.containsKey("partNumber");
        }
    }

    record Response(int status, String body) {
        /** Closes the connection without sending a response. */
        static final Response CLOSE_CONNECTION = new Response(0, "");

        static Response error(int status, String code, String message) {
            return new Response(status, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>");
        }
    }

    /** Returns a response that replaces the normal one, or {@code null} to handle the request normally. */
    interface Interceptor {
        Response responseTo(Request request) throws IOException;
    }

    /** Replaces the interceptor, which sees every later request before the server handles it. */
    void intercept(Interceptor next) {
        interceptor = next;
    }

    Map<String, byte[]> objects() {
        return objects;
    }

    int pendingUploads() {
        return uploads.size();
    }

    String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    public Map<String, String> environment() {
        return Map.of(
                "AWS_ENDPOINT_URL", url(),
                "AWS_ACCESS_KEY_ID", "key",
                "AWS_SECRET_ACCESS_KEY", "secret",
                "AWS_EC2_METADATA_DISABLED", "true",
                "AWS_CONFIG_FILE", "/dev/null",
                "AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            Request request = request(exchange);
            requests.add(
                    request.query().containsKey("prefix")
                            ? "LIST " + request.query().get("prefix")
                            : request.method() + " " + request.key());
            Response replacement = interceptor.responseTo(request);
            if (replacement == null) {
                respond(exchange, request, body);
            } else if (!replacement.equals(Response.CLOSE_CONNECTION)) {
                send(exchange, replacement.status(), replacement.body().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private static Request request(HttpExchange exchange) {
        String[] path = exchange.getRequestURI().getPath().split("/", 3);
        Map<String, String> query = new HashMap<>();
        String raw = exchange.getRequestURI().getRawQuery();
        for (String each : raw == null ? new String[0] : raw.split("&")) {
            String[] pair = each.split("=", 2);
            query.put(pair[0], pair.length == 1 ? "" : URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
        }
        return new Request(exchange.getRequestMethod(), path.length < 3 ? "" : path[2], query);
    }

    private void respond(HttpExchange exchange, Request request, byte[] body) throws IOException {
        String key = request.key();
        String id = request.query().getOrDefault("uploadId", "");
        if (request.query().containsKey("retention")) {
            handleRetention(exchange, request, body);
            return;
        }
        switch (request.method()) {
            case "PUT" -> {
                if (request.uploadsPart()) {
                    uploads.get(id).put(Integer.valueOf(request.query().get("partNumber")), body);
                } else {
                    addVersion(key, body);
                    exchange.getResponseHeaders()
                            .set("x-amz-version-id", current(key).id());
                }
                exchange.getResponseHeaders().set("ETag", eTag(body));
                send(exchange, 200, new byte[0]);
            }
            case "POST" -> {
                if (id.isEmpty()) {
                    String uploadId = key + "-" + uploads.size();
                    uploads.put(uploadId, new TreeMap<>());
                    send(exchange, 200, xml("InitiateMultipartUploadResult", "<UploadId>" + uploadId + "</UploadId>"));
                } else {
                    complete(key, id);
                    send(exchange, 200, xml("CompleteMultipartUploadResult", "<Key>" + key + "</Key>"));
                }
            }
            case "HEAD" -> head(exchange, key);
            case "DELETE" -> {
                if (request.query().containsKey("versionId")) {
                    deleteVersion(exchange, key, request.query().get("versionId"));
                    return;
                }
                if (id.isEmpty()) {
                    addVersion(key, null);
                } else {
                    uploads.remove(id);
                }
                send(exchange, 204, new byte[0]);
            }
            default -> {
                String version = request.query().get("versionId");
                if (key.isEmpty()) {
                    send(exchange, 200, list(request));
                } else if (version != null) {
                    Version requested = versions.stream()
                            .filter(each -> each.id().equals(version))
                            .findFirst()
                            .orElseThrow();
                    get(exchange, requested.content());
                } else if (objects.containsKey(key)) {
                    get(exchange, objects.get(key));
                } else {
                    send(exchange, 404, xml("Error", "<Code>NoSuchKey</Code>"));
                }
            }
        }
    }

    private synchronized void head(HttpExchange exchange, String key) throws IOException {
        byte[] content = objects.get(key);
        if (content != null) {
            Instant modified = current(key).written().minus(addedAge);
            exchange.getResponseHeaders().set("Content-Length", String.valueOf(content.length));
            exchange.getResponseHeaders().set("ETag", eTag(content));
            exchange.getResponseHeaders()
                    .set("Last-Modified", DateTimeFormatter.RFC_1123_DATE_TIME.format(modified.atZone(ZoneOffset.UTC)));
        }
        send(exchange, content == null ? 404 : 200, new byte[0]);
    }

    private synchronized void deleteVersion(HttpExchange exchange, String key, String id) throws IOException {
        if (deniesVersionDeletion || locks.containsKey(id)) {
            send(exchange, 403, xml("Error", "<Code>AccessDenied</Code>"));
            return;
        }
        versions.removeIf(version -> version.id().equals(id));
        boolean hasVersions =
                versions.stream().anyMatch(version -> version.key().equals(key));
        objects.compute(key, (same, previous) -> hasVersions ? current(key).content() : null);
        send(exchange, 204, new byte[0]);
    }

    public void denyVersionDeletion() {
        deniesVersionDeletion = true;
    }

    /** Makes HEAD requests report that much more time since each object was written. */
    void increaseObjectAge(Duration time) {
        addedAge = time;
    }

    /** Returns how many delete markers listings had to skip since the last call. */
    public int takeSkippedDeleteMarkers() {
        return skippedDeleteMarkers.getAndSet(0);
    }

    void complete(String key, String id) {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        uploads.remove(id).values().forEach(whole::writeBytes);
        addVersion(key, whole.toByteArray());
    }

    /** Returns an opaque ETag that is not the content's MD5 digest, as with SSE-KMS encryption. */
    private static String eTag(byte[] content) {
        return "\"k-" + Sha256.of(content).substring(0, 30) + "\"";
    }

    private byte[] list(Request request) {
        if (request.query().containsKey("uploads")) {
            StringBuilder all = new StringBuilder();
            uploads.keySet()
                    .forEach(id -> all.append("<Upload><Key>" + id.replaceFirst("-\\d+$", "") + "</Key><UploadId>" + id
                            + "</UploadId></Upload>"));
            return xml("ListMultipartUploadsResult", all.toString());
        }
        String prefix = request.query().getOrDefault("prefix", "");
        if (request.query().containsKey("versions")) {
            return listVersions(prefix);
        }
        String startAfter = request.query().getOrDefault("start-after", "");
        Predicate<String> inRange = key -> key.startsWith(prefix) && key.compareTo(startAfter) > 0;
        skippedDeleteMarkers.addAndGet((int) versions.stream()
                .filter(version -> version.content() == null && inRange.test(version.key()))
                .count());
        StringBuilder found = new StringBuilder();
        TreeMap<String, Boolean> folders = new TreeMap<>();
        objects.forEach((key, content) -> {
            int slash = key.indexOf('/', prefix.length());
            if (inRange.test(key) && slash >= 0) {
                folders.put(key.substring(0, slash + 1), true);
            } else if (inRange.test(key)) {
                found.append("<Contents><Key>" + key + "</Key><Size>" + content.length + "</Size><ETag>" + eTag(content)
                        + "</ETag><LastModified>" + Instant.now() + "</LastModified></Contents>");
            }
        });
        folders.keySet()
                .forEach(folder -> found.append("<CommonPrefixes><Prefix>" + folder + "</Prefix></CommonPrefixes>"));
        return xml("ListBucketResult", found.toString());
    }

    private byte[] listVersions(String prefix) {
        StringBuilder all = new StringBuilder();
        for (Version version : versions) {
            if (version.key().startsWith(prefix) && version.key().indexOf('/', prefix.length()) < 0) {
                String kind = version.content() == null ? "DeleteMarker" : "Version";
                all.append("<" + kind + "><Key>" + version.key() + "</Key><VersionId>" + version.id()
                        + "</VersionId><LastModified>" + version.written() + "</LastModified>");
                if (version.content() != null) {
                    all.append("<Size>" + version.content().length + "</Size><ETag>" + eTag(version.content())
                            + "</ETag>");
                }
                all.append("</" + kind + ">");
            }
        }
        return xml("ListVersionsResult", all.toString());
    }

    private static byte[] xml(String root, String content) {
        return ("<" + root + ">" + content + "</" + root + ">").getBytes(StandardCharsets.UTF_8);
    }

    private static void get(HttpExchange exchange, byte[] content) throws IOException {
        String range = exchange.getRequestHeaders().getFirst("Range");
        if (range == null) {
            send(exchange, 200, content);
            return;
        }
        String[] bounds = range.substring("bytes=".length()).split("-");
        send(exchange, 206, Arrays.copyOfRange(content, Integer.parseInt(bounds[0]), Integer.parseInt(bounds[1]) + 1));
    }

    private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        boolean hasBody = body.length > 0 && !exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, hasBody ? body.length : -1);
        if (hasBody) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    /** Opens the storage {@code s3://backups/raftkv}. */
    public RepositoryStorage storage(Path scratch) {
        RepositoryAddress address = new RepositoryAddress("s3://backups/raftkv");
        return S3Storage.open(
                address,
                environment(),
                address.text(),
                new LocalArchiveCache(scratch, S3StorageTest.discardedOutput()));
    }

    /** Returns the method and the key or prefix of each request since the last call. */
    public List<String> takeRequests() {
        List<String> taken = List.copyOf(requests);
        requests.clear();
        return taken;
    }

    /** Runs the action once, while the first archive is being uploaded. */
    public void duringFirstUpload(Runnable action) {
        beforeFirst(Request::completesUpload, action);
    }

    /** Runs the action once, just before the first archive is deleted. */
    public void duringFirstDeletion(Runnable action) {
        beforeFirst(
                request -> request.method().equals("DELETE") && request.key().endsWith(".tar.gz"), action);
    }

    private void beforeFirst(Predicate<Request> matches, Runnable action) {
        intercept(request -> {
            if (matches.test(request)) {
                intercept(later -> null);
                action.run();
            }
            return null;
        });
    }
}
