package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.ctl.service.repository.sftp.SftpSession.Call;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import net.schmizz.concurrent.Promise;
import net.schmizz.sshj.sftp.PacketType;
import net.schmizz.sshj.sftp.RemoteFile;
import net.schmizz.sshj.sftp.Response;
import net.schmizz.sshj.sftp.SFTPException;

/** An open file on the server. Adds fsync to sshj's file, and pipelines the requests for small files. */
final class SftpFile extends RemoteFile {
    /** The block size that every server supports. */
    static final int BLOCK_BYTES = 32 << 10;

    static final String FSYNC = "fsync";

    private final SftpSession session;

    /** @param opened the reply to the request that opened the file */
    SftpFile(SftpSession session, String path, Response opened) throws IOException {
        super(
                session.engine(),
                path,
                opened.ensurePacketTypeIs(PacketType.HANDLE).readBytes());
        this.session = session;
    }

    /** Makes the written data survive a server crash, if the server supports fsync. */
    void fsync() throws IOException {
        awaitAll(requestFsync());
    }

    /** Completes the stream's writes, fsyncs the file and closes it, in one round trip. */
    void commit(OutputStream writes) throws IOException {
        List<Promise<Response, SFTPException>> replies = new ArrayList<>(requestFsync());
        replies.add(requester.request(newRequest(PacketType.CLOSE)));
        writes.flush();
        awaitAll(replies);
    }

    private List<Promise<Response, SFTPException>> requestFsync() throws IOException {
        if (!requester.supportsServerExtension(FSYNC, SftpClient.OPENSSH)) {
            return List.of();
        }
        return List.of(session.requestFsync(
                requester.newExtendedRequest(FSYNC + "@" + SftpClient.OPENSSH).putString(handle)));
    }

    private static void awaitAll(List<Promise<Response, SFTPException>> replies) throws IOException {
        for (Promise<Response, SFTPException> reply : replies) {
            reply.retrieve().ensureStatusPacketIsOK();
        }
    }

    /** Requests the file's size and first block, and returns a call that waits for the whole content. */
    Call<byte[]> requestContent(int bytesMax) throws IOException {
        Promise<Response, SFTPException> attributes = requester.request(newRequest(PacketType.FSTAT));
        Promise<Response, SFTPException> firstBlock = asyncRead(0, BLOCK_BYTES);
        return () -> {
            long size = attributes
                    .retrieve()
                    .ensurePacketTypeIs(PacketType.ATTRS)
                    .readFileAttributes()
                    .getSize();
            if (size > bytesMax) {
                throw new IOException(path + " is unexpectedly large: " + size + " bytes");
            }
            byte[] block = new byte[BLOCK_BYTES];
            int length = Math.max(0, checkReadResponse(firstBlock.retrieve(), block, 0));
            InputStream rest = new BufferedInputStream(new RemoteFileInputStream(length), BLOCK_BYTES);
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            content.write(block, 0, length);
            content.write(rest.readNBytes((int) Math.max(0, size - length)));
            return content.toByteArray();
        };
    }

    /** Closes a file that was only read, without waiting for the reply. A written file needs {@link #commit}. */
    @Override
    public void close() throws IOException {
        requester.request(newRequest(PacketType.CLOSE));
    }
}
