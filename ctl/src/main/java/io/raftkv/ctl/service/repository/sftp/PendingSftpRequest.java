package io.raftkv.ctl.service.repository.sftp;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** A request that is under way. */
record PendingSftpRequest(CompletableFuture<SftpReply> reply, boolean forcing) {
    /** Waits for the reply; one comes, or the connection is given up. */
    SftpReply await() throws IOException {
        return SftpSession.awaitResult(reply);
    }
}
