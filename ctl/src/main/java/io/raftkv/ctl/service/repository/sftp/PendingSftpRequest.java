package io.raftkv.ctl.service.repository.sftp;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** An in-flight SFTP request. */
record PendingSftpRequest(CompletableFuture<SftpReply> reply, boolean forcing) {
    /** Waits until the reply arrives or the connection fails. */
    SftpReply await() throws IOException {
        return SftpSession.awaitResult(reply);
    }
}
