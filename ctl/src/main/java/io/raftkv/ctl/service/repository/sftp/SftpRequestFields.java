package io.raftkv.ctl.service.repository.sftp;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Encodes the fields of an SFTP request in wire order. */
final class SftpRequestFields {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream data = new DataOutputStream(bytes);

    private interface FieldWriter {
        void write() throws IOException;
    }

    private SftpRequestFields with(FieldWriter fieldWriter) {
        try {
            fieldWriter.write();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    SftpRequestFields putInt(int value) {
        return with(() -> data.writeInt(value));
    }

    SftpRequestFields putLong(long value) {
        return with(() -> data.writeLong(value));
    }

    SftpRequestFields bytes(byte[] value) {
        return with(() -> {
            data.writeInt(value.length);
            data.write(value);
        });
    }

    SftpRequestFields putString(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }
}
