package io.raftkv.ctl.service.repository.s3;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.util.DaemonThreads;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Uploads and downloads backup archives in parallel parts. Each part is read or written directly at its file offset, so
 * memory use does not depend on the archive's size.
 */
final class S3ArchiveClient {
    private static final long MEBIBYTE = 1 << 20;
    private static final long PART_BYTES_MIN = 16 * MEBIBYTE;
    /** The S3 limit on the number of parts in an upload. */
    private static final int PARTS_MAX = 10_000;

    private static final int PARALLELISM = 4;
    private static final int BUFFER_BYTES = 1 << 16;

    /** The lowest transfer rate that the timeouts allow for. Backups fail on slower links. */
    private static final long BYTES_PER_SECOND_MIN = 16 << 10;

    /** The timeout for completing an upload. Some stores concatenate all parts before they respond. */
    static final Duration COMPLETE_TIMEOUT = Duration.ofMinutes(10);

    private static final int ATTEMPTS = 3;

    private final S3BucketClient bucket;

    S3ArchiveClient(S3BucketClient bucket) {
        this.bucket = bucket;
    }

    private interface PartTask<T> {
        T part(int number, long offset, long bytes) throws IOException;
    }

    static long partBytes(long sizeBytes) {
        long smallest = (sizeBytes + PARTS_MAX - 1) / PARTS_MAX;
        return Math.max(PART_BYTES_MIN, (smallest + MEBIBYTE - 1) / MEBIBYTE * MEBIBYTE);
    }

    /**
     * Returns a timeout that is long enough for a slow link. A slow part blocks nothing else, because the repository
     * lock uses separate requests.
     */
    private static AwsRequestOverrideConfiguration timeouts(long bytes) {
        return timeouts(Duration.ofMinutes(1).plusSeconds(bytes * PARALLELISM / BYTES_PER_SECOND_MIN));
    }

    private static AwsRequestOverrideConfiguration timeouts(Duration attempt) {
        return AwsRequestOverrideConfiguration.builder()
                .apiCallAttemptTimeout(attempt)
                .apiCallTimeout(attempt.multipliedBy(ATTEMPTS))
                .build();
    }

    private static <T> List<T> mapParts(long sizeBytes, BackupProgressListener progress, PartTask<T> partTask)
            throws IOException {
        long partBytes = partBytes(sizeBytes);
        ExecutorService threads = Executors.newFixedThreadPool(PARALLELISM, DaemonThreads.factory("archive-part"));
        try {
            List<Future<T>> parts = new ArrayList<>();
            // An empty archive still has one part.
            for (long offset = 0; offset == 0 || offset < sizeBytes; offset += partBytes) {
                long from = offset;
                int number = parts.size() + 1;
                parts.add(threads.submit(() -> partTask.part(number, from, Math.min(partBytes, sizeBytes - from))));
            }
            List<T> results = new ArrayList<>();
            for (Future<T> part : parts) {
                results.add(await(part));
                progress.progress(Math.min(sizeBytes, results.size() * partBytes), sizeBytes);
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    static <T> T await(Future<T> part) throws IOException {
        try {
            return part.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted", null, e);
        }
    }

    /** Uploads all parts of the file. On failure, aborts the upload so that no parts remain. */
    PendingUpload uploadParts(String key, Path file, BackupProgressListener progress) throws IOException {
        String id = bucket.execute(
                S3Action.WRITE,
                () -> bucket.client()
                        .createMultipartUpload(
                                create -> create.bucket(bucket.name()).key(key))
                        .uploadId());
        try {
            long size = Files.size(file);
            MessageDigest digests = newMd5();
            List<CompletedPart> parts = new ArrayList<>();
            for (SentPart sent : mapParts(
                    size,
                    progress,
                    (number, offset, bytes) -> uploadParts(key, id, number, new FilePart(file, offset, bytes)))) {
                parts.add(sent.part());
                digests.update(sent.md5());
            }
            return new PendingUpload(
                    key, id, parts, size, HexFormat.of().formatHex(digests.digest()) + "-" + parts.size());
        } catch (IOException | RuntimeException e) {
            abort(key, id, e);
            throw e;
        }
    }

    private record SentPart(CompletedPart part, byte[] md5) {}

    private SentPart uploadParts(String key, String id, int number, FilePart body) throws IOException {
        try (body) {
            byte[] md5 = body.md5();
            String eTag = bucket.execute(
                    S3Action.WRITE,
                    () -> bucket.client()
                            .uploadPart(
                                    part -> part.bucket(bucket.name())
                                            .key(key)
                                            .uploadId(id)
                                            .partNumber(number)
                                            .contentLength(body.bytes)
                                            // Lets the store reject a part that was corrupted in transit.
                                            .contentMD5(Base64.getEncoder().encodeToString(md5))
                                            .overrideConfiguration(timeouts(body.bytes)),
                                    RequestBody.fromContentProvider(body, body.bytes, "application/octet-stream"))
                            .eTag());
            return new SentPart(
                    CompletedPart.builder().partNumber(number).eTag(eTag).build(), md5);
        }
    }

    /** Aborts the upload without masking the original failure. */
    private void abort(String key, String id, Exception failure) {
        try {
            abort(key, id);
        } catch (IOException | RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    void abort(String key, String id) throws IOException {
        bucket.execute(
                S3Action.ABORT,
                () -> bucket.client()
                        .abortMultipartUpload(
                                abort -> abort.bucket(bucket.name()).key(key).uploadId(id)));
    }

    /** Aborts the abandoned uploads for this key. */
    void abortAll(String key) throws IOException {
        List<MultipartUpload> remaining = bucket.execute(
                S3Action.LIST_UPLOADS,
                () -> bucket
                        .client()
                        .listMultipartUploadsPaginator(
                                list -> list.bucket(bucket.name()).prefix(key))
                        .uploads()
                        .stream()
                        .filter(upload -> upload.key().equals(key))
                        .toList());
        for (MultipartUpload upload : remaining) {
            abort(key, upload.uploadId());
        }
    }

    /**
     * Completes the upload and verifies that the object matches the file.
     *
     * @throws IOException if the object is missing, or did not match and was deleted
     */
    void complete(PendingUpload upload, Path file) throws IOException {
        Optional<RemoteStorageException> completionError = Optional.empty();
        try {
            bucket.execute(
                    S3Action.WRITE,
                    () -> bucket.client()
                            .completeMultipartUpload(complete -> complete.bucket(bucket.name())
                                    .key(upload.key())
                                    .uploadId(upload.id())
                                    .multipartUpload(parts -> parts.parts(upload.parts()))
                                    .overrideConfiguration(timeouts(COMPLETE_TIMEOUT))));
        } catch (RemoteStorageException e) {
            // The request may have succeeded and only the response was lost, so check the bucket.
            completionError = Optional.of(e);
        }
        Optional<S3Object> object = bucket.find(upload.key());
        if (object.isEmpty()) {
            throw completionError.orElseGet(() -> new RemoteStorageException(
                    ExitCode.FAILURE,
                    upload.key() + " was uploaded, but is missing from the bucket",
                    "run the command again",
                    null));
        }
        boolean same = object.get().size() == upload.sizeBytes()
                && (upload.eTag().equals(object.get().eTag().replace("\"", "")) || contentEquals(upload, file));
        if (!same && completionError.isPresent()) {
            throw completionError.get(); // written by another process that presumed this one dead
        }
        if (!same) {
            bucket.delete(upload.key());
            throw new RemoteStorageException(
                    ExitCode.DAMAGED,
                    upload.key() + " does not match the uploaded data and has been deleted",
                    "run the command again; if the error persists, the object store is corrupting data",
                    null);
        }
    }

    /**
     * Reads the object back and compares it with the file. This is needed when the ETag is not a usable digest, for
     * example with server-side encryption keys.
     */
    private boolean contentEquals(PendingUpload upload, Path file) throws IOException {
        List<Boolean> same = mapParts(upload.sizeBytes(), BackupProgressListener.NONE, (number, offset, bytes) -> {
            try (FilePart local = new FilePart(file, offset, bytes)) {
                return read(upload.key(), offset, bytes, body -> contentEquals(body, local.newStream()));
            }
        });
        return !same.contains(false);
    }

    private static boolean contentEquals(InputStream remote, InputStream local) throws IOException {
        while (true) {
            byte[] one = remote.readNBytes(BUFFER_BYTES);
            if (!Arrays.equals(one, local.readNBytes(BUFFER_BYTES))) {
                return false;
            }
            if (one.length == 0) {
                return true;
            }
        }
    }

    /** Downloads an object to a new file. */
    void download(String key, long sizeBytes, Path file, BackupProgressListener progress) throws IOException {
        Files.createFile(file);
        mapParts(
                sizeBytes,
                progress,
                (number, offset, bytes) -> read(key, offset, bytes, body -> {
                    write(body, file, offset, bytes);
                    return true;
                }));
    }

    private interface Reader<T> {
        T read(InputStream body) throws IOException;
    }

    private <T> T read(String key, long offset, long bytes, Reader<T> reader) throws IOException {
        if (bytes == 0) {
            return reader.read(InputStream.nullInputStream());
        }
        try {
            return bucket.execute(
                    S3Action.READ,
                    () -> bucket.client()
                            .getObject(
                                    get -> get.bucket(bucket.name())
                                            .key(key)
                                            .versionId(bucket.version(key))
                                            .range("bytes=" + offset + "-" + (offset + bytes - 1))
                                            .overrideConfiguration(timeouts(bytes)),
                                    (response, body) -> {
                                        try {
                                            return reader.read(body);
                                        } catch (IOException e) {
                                            throw RetryableException.create(
                                                    "the connection was lost while reading " + key, e);
                                        }
                                    }));
        } catch (RemoteStorageException e) {
            throw LocalFileException.findCause(e).orElse(e);
        }
    }

    /** Signals a local disk error, which retrying the request cannot fix. */
    private static final class LocalFileException extends UncheckedIOException {
        private static final long serialVersionUID = 1L;

        LocalFileException(IOException cause) {
            super(cause);
        }

        static Optional<IOException> findCause(Throwable problem) {
            for (Throwable cause = problem; cause != null; cause = cause.getCause()) {
                if (cause instanceof LocalFileException local) {
                    return Optional.of(local.getCause());
                }
            }
            return Optional.empty();
        }
    }

    /**
     * Writes a part at its offset. Avoids {@code FileChannel}, which would be closed when the SDK interrupts a thread
     * that has timed out.
     */
    private static void write(InputStream body, Path file, long offset, long bytes) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(offset);
            byte[] buffer = new byte[BUFFER_BYTES];
            long remaining = bytes;
            for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
                remaining -= count;
                try {
                    out.write(buffer, 0, count);
                } catch (IOException e) {
                    throw new LocalFileException(e);
                }
            }
            if (remaining != 0) {
                throw new IOException("the response was truncated");
            }
        }
    }

    private static MessageDigest newMd5() {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has MD5", e);
        }
    }

    /** A byte range of a file that the SDK can read repeatedly. */
    private static final class FilePart implements ContentStreamProvider, Closeable {
        private final Path file;
        private final long offset;
        private final long bytes;
        private InputStream open = InputStream.nullInputStream();

        FilePart(Path file, long offset, long bytes) {
            this.file = file;
            this.offset = offset;
            this.bytes = bytes;
        }

        @Override
        public InputStream newStream() {
            try {
                open.close();
                FileInputStream whole = new FileInputStream(file.toFile());
                open = whole;
                whole.skipNBytes(offset);
                return new LimitedInputStream(whole, bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        byte[] md5() throws IOException {
            MessageDigest digest = newMd5();
            byte[] buffer = new byte[BUFFER_BYTES];
            InputStream input = newStream();
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                digest.update(buffer, 0, count);
            }
            return digest.digest();
        }

        @Override
        public void close() throws IOException {
            open.close();
        }
    }

    /** An input stream that reads a limited number of bytes from another stream. */
    private static final class LimitedInputStream extends InputStream {
        private final InputStream input;
        private long remaining;

        LimitedInputStream(InputStream input, long bytes) {
            this.input = input;
            this.remaining = bytes;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (remaining == 0) {
                return -1;
            }
            int count = input.read(buffer, offset, (int) Math.min(length, remaining));
            remaining -= Math.max(count, 0);
            return count;
        }

        @Override
        public void close() throws IOException {
            input.close();
        }
    }
}
