package io.raftkv.ctl.base.client;

import java.io.IOException;
import java.net.Socket;

/** Performs the TLS handshake on a connected socket. */
@FunctionalInterface
interface TlsConnector {
    Socket handshake(Socket socket, String host, int port) throws IOException;
}
