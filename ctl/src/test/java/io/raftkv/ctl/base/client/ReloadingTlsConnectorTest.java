package io.raftkv.ctl.base.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReloadingTlsConnectorTest {
    @TempDir
    private Path home;

    @Test
    void shouldUseAReplacedCaFileAndIgnoreAHalfWrittenOne() throws Exception {
        Path ca = Files.setLastModifiedTime(selfSigned("old"), FileTime.fromMillis(1000));
        Path renewed = selfSigned("new");
        ReloadingTlsConnector tls =
                new ReloadingTlsConnector(new ClientTlsFiles(Optional.of(ca), Optional.empty(), Optional.empty()));
        HttpsServer server = serve(renewed, home.resolve("new.key"));
        try {
            assertThatThrownBy(() -> connect(tls, server)).isInstanceOf(SSLException.class);

            Files.setLastModifiedTime(Files.write(ca, Files.readAllBytes(renewed)), FileTime.fromMillis(2000));
            connect(tls, server);

            Files.writeString(ca, "-----BEGIN");
            connect(tls, server);
        } finally {
            server.stop(0);
        }
    }

    private static void connect(ReloadingTlsConnector tls, HttpsServer server) throws IOException {
        int port = server.getAddress().getPort();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            tls.handshake(socket, "localhost", port);
        }
    }

    private Path selfSigned(String name) throws Exception {
        String command = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout %s.key -out %s.pem";
        Process openssl = new ProcessBuilder(command.formatted(name, name).split(" ", -1))
                .directory(home.toFile())
                .redirectError(Redirect.DISCARD)
                .start();
        assertThat(openssl.waitFor()).isZero();
        return home.resolve(name + ".pem");
    }

    private static HttpsServer serve(Path certificate, Path key) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "node",
                PemFiles.privateKey(key),
                new char[0],
                PemFiles.certificates(certificate).toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.start();
        return server;
    }
}
