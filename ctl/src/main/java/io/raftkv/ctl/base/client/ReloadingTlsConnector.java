package io.raftkv.ctl.base.client;

import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the CA and the client certificate again after they change, so that a long-running command survives their renewal. */
final class ReloadingTlsConnector implements TlsConnector {
    private final ClientTlsFiles files;
    private volatile Loaded loaded;

    private record Loaded(List<Long> modified, TlsSockets sockets) {}

    ReloadingTlsConnector(ClientTlsFiles files) {
        this.files = files;
    }

    @Override
    public Socket handshake(Socket socket, String host, int port) throws IOException {
        List<Long> modified = Stream.of(files.ca(), files.certificate(), files.key())
                .flatMap(Optional::stream)
                .filter(Files::isRegularFile)
                .map(file -> file.toFile().lastModified())
                .toList();
        Loaded previous = ensureLoaded(modified);
        if (!modified.equals(previous.modified())) {
            try {
                TlsSockets renewed = new TlsSockets(files);
                Socket secure = renewed.handshake(socket, host, port);
                loaded = new Loaded(modified, renewed);
                return secure;
            } catch (CtlException halfWritten) {
                // Nothing has been sent yet. The next connection reads the files again.
            }
        }
        return previous.sockets().handshake(socket, host, port);
    }

    private synchronized Loaded ensureLoaded(List<Long> modified) {
        if (loaded == null) {
            loaded = new Loaded(modified, new TlsSockets(files));
        }
        return loaded;
    }
}
