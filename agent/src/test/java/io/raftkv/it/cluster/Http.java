package io.raftkv.it.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The HTTP client that all tests share. It neither follows redirects nor retries requests. */
public final class Http {
    private static final HttpClient PLAIN = client().build();
    private static volatile HttpClient tlsClient = PLAIN;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private Http() {}

    private static HttpClient.Builder client() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(2));
    }

    /** Makes subsequent {@code https} requests trust the CAs in this file. */
    public static void trust(Path authority) {
        tlsClient = client().sslContext(trusting(authority)).build();
    }

    /** Returns a context that trusts all CAs in the file and presents no client certificate. */
    public static SSLContext trusting(Path authority) {
        try (InputStream in = Files.newInputStream(authority)) {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, new char[0]);
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trusted.setCertificateEntry("ca-" + trusted.size(), each);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, factory.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException(authority + " is not a readable CA certificate file", e);
        }
    }

    /** @throws IOException if no response arrives */
    public static TestResponse send(String method, String url, byte[] body, String... headers) throws IOException {
        return send(TIMEOUT, method, url, body, headers);
    }

    /** @throws IOException if no response arrives within {@code timeout} */
    public static TestResponse send(Duration timeout, String method, String url, byte[] body, String... headers)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .timeout(timeout)
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        try {
            HttpResponse<byte[]> response =
                    (url.startsWith("https:") ? tlsClient : PLAIN).send(request.build(), BodyHandlers.ofByteArray());
            Map<String, String> responseHeaders = new LinkedHashMap<>();
            response.headers().map().forEach((name, values) -> responseHeaders.put(name, values.get(0)));
            return new TestResponse(response.statusCode(), responseHeaders, response.body());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
