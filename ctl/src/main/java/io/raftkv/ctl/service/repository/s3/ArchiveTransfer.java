package io.raftkv.ctl.service.repository.s3;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupProgress;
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
 * Archives on their way, in parts, some of them at the same time. Each part is read from its place in the file, or
 * written to it, so memory does not grow with the archive.
 */
final class ArchiveTransfer {
    private static final long MEBIBYTE = 1 << 20;
    private static final long PART_BYTES_MIN = 16 * MEBIBYTE;
    /** As many as an upload can have. */
    private static final int PARTS_MAX = 10_000;

    private static final int PARALLELISM = 4;
    private static final int BUFFER_BYTES = 1 << 16;

    /** Whoever is slower than this gets no backup done. */
    private static final long BYTES_PER_SECOND_MIN = 16 << 10;

    /** Some stores copy all parts together before they answer. */
    static final Duration COMPLETE_TIMEOUT = Duration.ofMinutes(10);

    private static final int ATTEMPTS = 3;

    private final Bucket bucket;

    ArchiveTransfer(Bucket bucket) {
        this.bucket = bucket;
    }

    private interface PartTask<T> {
        T part(int number, long offset, long bytes) throws IOException;
    }

    static long partBytes(long sizeBytes) {
        long smallest = (sizeBytes + PARTS_MAX - 1) / PARTS_MAX;
        return Math.max(PART_BYTES_MIN, (smallest + MEBIBYTE - 1) / MEBIBYTE * MEBIBYTE);
    }

    /** Nothing waits for a part, so it has all the time that a slow line needs; the lock has requests of its own. */
    private static AwsRequestOverrideConfiguration timeouts(long bytes) {
        return timeouts(Duration.ofMinutes(1).plusSeconds(bytes * PARALLELISM / BYTES_PER_SECOND_MIN));
    }

    private static AwsRequestOverrideConfiguration timeouts(Duration attempt) {
        return AwsRequestOverrideConfiguration.builder()
                .apiCallAttemptTimeout(attempt)
                .apiCallTimeout(attempt.multipliedBy(ATTEMPTS))
                .build();
    }

    private static <T> List<T> mapParts(long sizeBytes, BackupProgress progress, PartTask<T> partTask)
            throws IOException {
        long partBytes = partBytes(sizeBytes);
        ExecutorService threads = Executors.newFixedThreadPool(PARALLELISM, DaemonThreads.factory("archive-part"));
        try {
            List<Future<T>> parts = new ArrayList<>();
            // An archive without any bytes has one part too.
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

    /** Brings all parts there. If that fails, none of them stays. */
    PendingUpload uploadParts(String key, Path file, BackupProgress progress) throws IOException {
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
                                            // The store refuses a part that arrives with other bytes.
                                            .contentMD5(Base64.getEncoder().encodeToString(md5))
                                            .overrideConfiguration(timeouts(body.bytes)),
                                    RequestBody.fromContentProvider(body, body.bytes, "application/octet-stream"))
                            .eTag());
            return new SentPart(
                    CompletedPart.builder().partNumber(number).eTag(eTag).build(), md5);
        }
    }

    /** Leaves the first failure as the one to be told. */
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

    /** Ends uploads to this key whose maker is gone. */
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
     * Makes an object of the parts, and looks whether it is the file.
     *
     * @throws IOException if there is none, or it was another one and is deleted again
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
            // It may have been done all the same, and only the answer got lost: what counts is what is there.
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
            throw completionError.get(); // somebody else's, after this maker was taken for dead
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

    /** Where the store's own digest says nothing, as with keys of its own, the object is read back. */
    private boolean contentEquals(PendingUpload upload, Path file) throws IOException {
        List<Boolean> same = mapParts(upload.sizeBytes(), BackupProgress.NONE, (number, offset, bytes) -> {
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

    /** Writes an object into a file. */
    void download(String key, long sizeBytes, Path file, BackupProgress progress) throws IOException {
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

    /** The disk here is the reason, so asking again does not help. */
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

    /** Not through a channel: the SDK interrupts threads whose time is up, and that would close it. */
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

    /** A piece of a file, as often as the SDK asks for it. */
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

    /** The next bytes of a stream, and then its end. */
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
