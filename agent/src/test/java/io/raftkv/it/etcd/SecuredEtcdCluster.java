package io.raftkv.it.etcd;

import static io.raftkv.it.clients.EtcdMessages.utf8;

import io.grpc.TlsChannelCredentials;
import io.raftkv.api.Json;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.auth.Tokens;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TokenAdministrator;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.KeyStores;
import io.raftkv.tls.TestAuthority;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Three secured nodes. The first has no etcd port, the second accepts tokens, and the third requires certificates. */
final class SecuredEtcdCluster {
    static final String ADMIN = Tokens.until("admin", Instant.now().getEpochSecond() + 3600);
    static final String CLUSTER_TOKEN = "the-token-of-the-members";
    static final String NODE_WITHOUT_ETCD_PORT = "node1";
    static final String TOKEN_AUTH_NODE = "node2";
    static final String CERT_AUTH_NODE = "node3";

    final TestCluster nodes = new TestCluster();
    final TokenAdministrator tokens = new TokenAdministrator(nodes, ADMIN);
    final TestAuthority nodeCa = TestAuthority.named("nodes");
    final TestAuthority clientCa = TestAuthority.named("etcd clients");
    private final Map<String, String> addresses =
            Map.of(TOKEN_AUTH_NODE, "127.0.0.1:" + FreePorts.next(), CERT_AUTH_NODE, "127.0.0.1:" + FreePorts.next());
    private final List<EtcdClient> clients = new ArrayList<>();

    private SSLContext trust;

    void start() throws IOException {
        Path home = nodes.open("etcd-").home().toAbsolutePath();
        Path ca = Files.writeString(home.resolve("ca.pem"), nodeCa.pem());
        String certificate = Files.writeString(
                        home.resolve("node.pem"), nodeCa.member().pem())
                .toString();
        String etcdCa =
                Files.writeString(home.resolve("etcd-ca.pem"), clientCa.pem()).toString();
        Http.trust(ca);
        trust = Http.trusting(ca);
        nodes.configureNewNodes(node -> node.set("auth.enabled", "true")
                .set("tls.enabled", "true")
                .set("tls.client_auth", "false")
                .set("tls.ca", ca.toString())
                .set("tls.certificate", certificate)
                .set("tls.key", certificate)
                .set("etcd.addr", addresses.get(node.id()))
                .set("etcd.client_ca", node.id().equals(CERT_AUTH_NODE) ? etcdCa : null)
                .setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET)
                .setEnvironment("RAFTKV_AUTH__CLUSTER_TOKEN", CLUSTER_TOKEN));
        nodes.voters(3);
    }

    String address(String node) {
        return addresses.get(node);
    }

    /** @param certificate {@code null} for none */
    EtcdClient connect(String node, IssuedCertificate certificate) throws IOException {
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder()
                .trustManager(utf8(nodeCa.pem()).newInput());
        if (certificate != null) {
            tls.keyManager(
                    utf8(certificate.pem()).newInput(), utf8(certificate.pem()).newInput());
        }
        EtcdClient client = EtcdClient.connect(address(node), tls.build());
        clients.add(client);
        return client;
    }

    /** @param token {@code null} for none */
    GatewayClient gateway(HttpClient.Version version, String token) {
        return new GatewayClient(
                HttpClient.newBuilder().version(version).sslContext(trust).build(),
                "https://" + address(TOKEN_AUTH_NODE),
                token);
    }

    /** Returns an HTTP client that presents a certificate, as a browser does once the certificate is installed. */
    HttpClient browser(String name) throws GeneralSecurityException, IOException {
        IssuedCertificate issued = clientCa.client(name);
        KeyStore keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        keys.setKeyEntry(name, issued.key(), new char[0], new Certificate[] {issued.certificate()});
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                managers.getKeyManagers(),
                new TrustManager[] {KeyStores.trustManager(List.of(nodeCa.own().certificate()))},
                null);
        return HttpClient.newBuilder().sslContext(context).build();
    }

    /** Creates a certificate identity, and connects with its certificate. */
    EtcdClient connectAs(String name, Grant... grants) throws IOException {
        tokens.change(
                "POST /admin/tokens",
                new CreateTokenRequest(name, TokenSecretFormat.certificateHash(name), List.of(grants), null));
        return connect(CERT_AUTH_NODE, clientCa.client(name));
    }

    TestNode makeLeader(String id) {
        return Await.until(id + " is the leader", TestCluster.LEADER_WITHIN, () -> {
            TestNode leader = nodes.awaitLeader();
            if (leader.id().equals(id)) {
                return leader;
            }
            TokenAdministrator.send(leader, ADMIN, "POST /cluster/transfer", Json.text(Map.of("node_id", id)));
            return null;
        });
    }

    void close(boolean failed) {
        clients.forEach(EtcdClient::close);
        nodes.close(failed);
    }
}
