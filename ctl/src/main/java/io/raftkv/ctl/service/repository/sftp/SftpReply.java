package io.raftkv.ctl.service.repository.sftp;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The server's reply to an SFTP request. */
record SftpReply(int type, ByteBuffer body) {
    byte[] bytes() {
        byte[] value = new byte[body.getInt()];
        body.get(value);
        return value;
    }

    String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }
}
