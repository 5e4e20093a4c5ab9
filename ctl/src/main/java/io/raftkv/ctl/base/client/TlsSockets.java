package io.raftkv.ctl.base.client;

import io.raftkv.api.Json;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.tls.CertificateChain;
import io.raftkv.tls.KeyStores;
import io.raftkv.tls.PemFiles;
import io.raftkv.util.DaemonThreads;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** Establishes TLS over a connected socket. The host name is always verified, and there is no fallback to plaintext. */
public final class TlsSockets {
    private final ClientTlsFiles files;
    private final boolean addSystemAuthorities;
    private SSLContext context;

    /** Trusts only the CA file if there is one, so that no public CA can vouch for an agent. */
    TlsSockets(ClientTlsFiles files) {
        this(files, false);
    }

    private TlsSockets(ClientTlsFiles files, boolean addSystemAuthorities) {
        this.files = files;
        this.addSystemAuthorities = addSystemAuthorities;
    }

    /** Trusts the system's CAs as well as the CA file, for servers that are not part of the cluster. */
    static TlsSockets withSystemAuthorities(ClientTlsFiles files) {
        return new TlsSockets(files, true);
    }

    Socket handshake(Socket socket, String host, int port) throws IOException {
        SSLSocket secure = (SSLSocket) context().getSocketFactory().createSocket(socket, host, port, true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    private synchronized SSLContext context() {
        if (context == null) {
            // A process's first handshake takes longer than loading the JSON library, which most commands need next.
            DaemonThreads.start("load-json", Json::mapper);
            try {
                SSLContext created = SSLContext.getInstance("TLS");
                created.init(keyManagers(), trustManagers(), null);
                context = created;
            } catch (IOException | GeneralSecurityException e) {
                throw new TlsSetupException(ErrorMessages.of(e), e);
            }
        }
        return context;
    }

    private TrustManager[] trustManagers() throws IOException, GeneralSecurityException {
        if (files.ca().isEmpty()) {
            return null; // The JDK then uses the system's CAs.
        }
        List<X509Certificate> trusted =
                new ArrayList<>(PemFiles.certificates(files.ca().get()));
        if (addSystemAuthorities) {
            trusted.addAll(KeyStores.systemAuthorities());
        }
        return new TrustManager[] {KeyStores.trustManager(trusted)};
    }

    /** Returns trust managers that trust only the CAs in the given PEM file. */
    public static TrustManager[] trusting(Path authorities) throws IOException, GeneralSecurityException {
        return new TrustManager[] {KeyStores.trustManager(PemFiles.certificates(authorities))};
    }

    private KeyManager[] keyManagers() throws IOException, GeneralSecurityException {
        if (files.certificate().isEmpty() && files.key().isEmpty()) {
            return null;
        }
        if (files.certificate().isEmpty() || files.key().isEmpty()) {
            throw new IOException("a client certificate needs both --cert and --key");
        }
        List<X509Certificate> unsorted =
                PemFiles.certificates(files.certificate().get());
        PrivateKey key = PemFiles.privateKey(files.key().get());
        CertificateChain chain = CertificateChain.of(unsorted, key)
                .orElseThrow(() -> new IOException(PemFiles.keyMismatch(
                        files.certificate().get(), files.key().get())));
        return KeyStores.keyManagers(chain, key);
    }
}
