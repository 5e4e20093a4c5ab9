package io.raftkv.ctl.service.repository.s3;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.LocalArchiveCache;
import io.raftkv.ctl.service.repository.ObjectRetention;
import io.raftkv.ctl.service.repository.RepositoryStorage;
import io.raftkv.ctl.service.repository.StorageItem;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Stores a backup repository in an S3 bucket or under a prefix. Objects are named like the files of a directory
 * repository, so a copy of them in a directory is also a valid repository.
 *
 * <p>This class does not use conditional writes, which many stores lack or ignore. It relies only on list-after-write
 * consistency: to create a name exclusively, a process writes first and then lists, as the repository lock does. Each
 * such file has a unique key, {@code NAME.<uuid>}, so a delayed write cannot overwrite another process's file. A hidden
 * marker object next to the file records that the name is claimed or that the file was revoked.
 */
public final class S3Storage implements RepositoryStorage {
    private static final String UUID_PATTERN = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";
    private static final Pattern OWNED = Pattern.compile("(.+)\\.(" + UUID_PATTERN + ")");
    private static final Pattern MARKER = Pattern.compile("\\.((.+)\\." + UUID_PATTERN + ")\\.(claim|gone)\\.new");
    private static final Pattern UNIQUE = Pattern.compile(".*" + UUID_PATTERN + ".*");
    private static final String CLAIM = "claim";
    private static final String REVOKED = "gone";

    /** The longest time that may pass between claiming a name and creating the file. */
    private static final Duration CLAIM_TTL = Duration.ofMinutes(5);
    /** Markers older than this are listed as temporary files, so that the next backup removes them. */
    private static final Duration MARKER_TTL = Duration.ofDays(1);

    private static final int MAX_CLAIM_ATTEMPTS = 6;
    private static final long BACK_OFF_MILLIS = 150;
    private static final String INCOMING = "incoming/";

    private final S3Address address;
    private final String location;
    private final S3BucketClient bucket;
    private final S3ArchiveClient transfer;
    private final LocalArchiveCache copies;
    /** The keys of the files that this instance created, by name. */
    private final Map<String, String> ownedKeys = new ConcurrentHashMap<>();
    /** The keys of the files that other processes created, as last listed. */
    private final Map<String, String> listedKeys = new ConcurrentHashMap<>();

    private final Map<String, PendingUpload> uploads = new ConcurrentHashMap<>();
    private final SmallObjectCache objectCache;

    S3Storage(S3Client client, S3Address address, String location, LocalArchiveCache copies) {
        this.address = address;
        this.location = location;
        this.bucket = new S3BucketClient(client, address);
        this.transfer = new S3ArchiveClient(bucket);
        this.copies = copies;
        this.objectCache = new SmallObjectCache(bucket);
    }

    /**
     * Opens the storage without sending any request.
     *
     * @param location the location to display, which is also valid for {@code --repo}
     * @param copies the local area in which archives are created and read
     * @throws CtlException if the address or the AWS settings are unusable
     */
    public static S3Storage open(
            RepositoryAddress address, Map<String, String> environment, String location, LocalArchiveCache copies) {
        S3Address parsed = S3Address.of(address);
        return new S3Storage(S3ClientFactory.open(parsed, environment), parsed, location, copies);
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public String displayLocation(String archive) {
        return address.url() + archive;
    }

    @Override
    public Optional<ObjectRetention> retention() {
        return Optional.of(new ObjectLockRetention(bucket, this::key));
    }

    private String key(String name) {
        return address.prefix() + name;
    }

    /** A directory's contents, classified by name into files, markers and folders. */
    private final class DirectoryListing {
        private final String name;
        private final List<S3Object> files = new ArrayList<>();
        private final List<S3Object> markers = new ArrayList<>();
        private final List<String> folders;

        DirectoryListing(String directory) throws IOException {
            this(directory, "");
        }

        /** Lists only the names that start with the prefix. */
        DirectoryListing(String directory, String prefix) throws IOException {
            this.name = directory.isEmpty() || directory.endsWith("/") ? directory : directory + "/";
            BucketListing listing = bucket.list(key(name + prefix));
            this.folders = listing.folders();
            for (S3Object object : listing.objects()) {
                // Web consoles represent a folder as an empty object.
                if (!object.key().equals(key(name))) {
                    (MARKER.matcher(relativeName(object.key())).matches() ? markers : files).add(object);
                }
            }
            files.removeIf(file -> hasMarker(file.key(), REVOKED));
        }

        /** Returns the directory that contains the file. */
        static String parentOf(String file) {
            return file.substring(0, file.lastIndexOf('/') + 1);
        }

        private String relativeName(String key) {
            return key.substring(key(name).length());
        }

        /** Returns the name that the file was created with, without the UUID suffix. */
        String fileName(S3Object file) {
            Matcher matcher = OWNED.matcher(relativeName(file.key()));
            return matcher.matches() ? matcher.group(1) : relativeName(file.key());
        }

        boolean hasMarker(String key, String kind) {
            return markers.stream().anyMatch(marker -> marker.key().equals(marker(key, kind)));
        }

        List<S3Object> filesNamed(String file) {
            return files.stream()
                    .filter(object -> (name + fileName(object)).equals(file))
                    .toList();
        }

        boolean has(String key) {
            return files.stream().anyMatch(file -> file.key().equals(key));
        }

        /** Returns whether another process has also claimed this name. */
        boolean isClaimedByOther(String file, String ownClaim) {
            Instant now = markers.stream()
                    .filter(marker -> marker.key().equals(ownClaim))
                    .map(S3Object::lastModified)
                    .findFirst()
                    .orElse(Instant.EPOCH);
            return markers.stream()
                    .filter(marker -> !marker.key().equals(ownClaim))
                    .anyMatch(marker -> {
                        Matcher matcher = MARKER.matcher(relativeName(marker.key()));
                        return matcher.matches()
                                && matcher.group(3).equals(CLAIM)
                                && (name + matcher.group(2)).equals(file)
                                && marker.lastModified().plus(CLAIM_TTL).isAfter(now);
                    });
        }
    }

    /**
     * Lists the objects that may hold a file. The whole directory is listed only for a file from {@link #create}, whose
     * markers have another prefix, so the cost of handling one archive does not depend on the number of archives.
     */
    private DirectoryListing listFile(String name) throws IOException {
        String directory = DirectoryListing.parentOf(name);
        DirectoryListing matches = new DirectoryListing(directory, name.substring(directory.length()));
        boolean owned = matches.files.stream()
                .anyMatch(file -> OWNED.matcher(file.key()).matches());
        return owned ? new DirectoryListing(directory) : matches;
    }

    /** Returns the key of an object's marker. */
    private static String marker(String key, String kind) {
        int name = key.lastIndexOf('/') + 1;
        return key.substring(0, name) + "." + key.substring(name) + "." + kind + ".new";
    }

    @Override
    public List<StorageItem> list(String directory) throws IOException {
        DirectoryListing now = new DirectoryListing(directory);
        List<StorageItem> items = new ArrayList<>();
        listedKeys.keySet().removeIf(name -> DirectoryListing.parentOf(name).equals(now.name));
        for (S3Object file : now.files) {
            String name = now.fileName(file);
            listedKeys.put(now.name + name, file.key());
            items.add(new StorageItem(name, false, file.size(), file.lastModified()));
        }
        Instant cutoff = Instant.now().minus(MARKER_TTL);
        for (S3Object marker : now.markers) {
            if (marker.lastModified().isBefore(cutoff)) {
                items.add(new StorageItem(now.relativeName(marker.key()), false, marker.size(), marker.lastModified()));
            }
        }
        for (String folder : now.folders) {
            String name = now.relativeName(folder);
            items.add(new StorageItem(name.substring(0, name.length() - 1), true, 0, Instant.EPOCH));
        }
        items.sort(Comparator.comparing(StorageItem::name));
        return items;
    }

    @Override
    public Optional<Long> size(String name) throws IOException {
        return bucket.find(key(name)).map(S3Object::size);
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        Optional<byte[]> content = bucket.read(listedKeys.getOrDefault(name, key(name)));
        if (content.isPresent()) {
            return content;
        }
        List<S3Object> existing = listFile(name).filesNamed(name);
        return existing.isEmpty()
                ? Optional.empty()
                : bucket.read(existing.get(0).key());
    }

    @Override
    public Map<String, byte[]> readAll(String directory, Predicate<String> wanted) throws IOException {
        DirectoryListing now = new DirectoryListing(directory);
        return objectCache.read(
                now.files.stream()
                        .filter(file -> wanted.test(now.fileName(file)))
                        .toList(),
                now::fileName);
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        bucket.put(key(name), content);
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        String key = key(name) + "." + UUID.randomUUID();
        if (UNIQUE.matcher(name).matches()) { // a unique name cannot be contended
            bucket.put(key, content);
            ownedKeys.put(name, key);
            return true;
        }
        String claim = marker(key, CLAIM);
        for (int attempt = 1; attempt <= MAX_CLAIM_ATTEMPTS; attempt++) {
            bucket.put(claim, new byte[0]);
            try {
                DirectoryListing now = new DirectoryListing(DirectoryListing.parentOf(name));
                if (!now.filesNamed(name).isEmpty()) {
                    return false;
                }
                if (!now.isClaimedByOther(name, claim)) {
                    return createExclusively(name, key, content);
                }
            } finally {
                bucket.delete(claim);
            }
            backOff(attempt);
        }
        return false;
    }

    /**
     * Creates the file and lists again, because another process may have taken the name if this one was paused after
     * its claim.
     */
    private boolean createExclusively(String name, String key, byte[] content) throws IOException {
        bucket.put(key, content);
        if (new DirectoryListing(DirectoryListing.parentOf(name))
                        .filesNamed(name)
                        .size()
                > 1) {
            bucket.delete(key);
            return false;
        }
        ownedKeys.put(name, key);
        return true;
    }

    private static void backOff(int attempt) {
        try {
            TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(BACK_OFF_MILLIS * attempt));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(
                    ExitCode.INTERRUPTED, "interrupted while waiting to reserve an object name", null, e);
        }
    }

    /**
     * Checks ownership before and after writing. The first check is needed because the revocation marker may be gone if
     * this host was suspended for days. The second detects a concurrent revocation.
     */
    @Override
    public boolean refresh(String name, byte[] content) throws IOException {
        String key = ownedKeys.get(name);
        if (key == null || !new DirectoryListing(DirectoryListing.parentOf(name)).has(key)) {
            return false;
        }
        bucket.put(key, content);
        if (new DirectoryListing(DirectoryListing.parentOf(name)).has(key)) {
            return true;
        }
        bucket.delete(key);
        return false;
    }

    @Override
    public boolean delete(String name) throws IOException {
        String owned = ownedKeys.remove(name);
        if (owned == null) {
            return remove(name, false);
        }
        listedKeys.remove(name);
        bucket.delete(owned);
        return true;
    }

    @Override
    public boolean revoke(String name) throws IOException {
        return remove(name, true);
    }

    private boolean remove(String name, boolean revoked) throws IOException {
        ownedKeys.remove(name);
        DirectoryListing now = listFile(name);
        List<String> keys =
                new ArrayList<>(now.filesNamed(name).stream().map(S3Object::key).toList());
        now.markers.stream().map(S3Object::key).filter(key(name)::equals).forEach(keys::add);
        for (String key : keys) {
            if (revoked) {
                bucket.put(marker(key, REVOKED), new byte[0]);
            }
            bucket.delete(key);
        }
        listedKeys.remove(name);
        return !keys.isEmpty();
    }

    @Override
    public Path stage(String archive) throws IOException {
        return copies.staged(archive);
    }

    @Override
    public void uploadStaged(String archive) throws IOException {
        copies.upload(
                archive, (file, progress) -> uploads.put(archive, transfer.uploadParts(key(archive), file, progress)));
    }

    @Override
    public void publish(String archive) throws IOException {
        if (bucket.find(key(archive)).isPresent()) {
            throw new FileAlreadyExistsException(displayLocation(archive));
        }
        transfer.complete(uploads.get(archive), copies.staged(archive));
        uploads.remove(archive);
    }

    /**
     * Aborts the archive's uploads, so that a writer that was presumed dead can never complete them. Lacking the
     * permission to abort must not prevent a backup, so the uploads are then left to the bucket's lifecycle rules.
     */
    @Override
    public void discard(String archive) throws IOException {
        copies.release(archive);
        PendingUpload upload = uploads.remove(archive);
        try {
            if (upload != null) {
                transfer.abort(upload.key(), upload.id());
            } else if (bucket.find(key(archive)).isEmpty()) {
                transfer.abortAll(key(archive));
            }
        } catch (RemoteStorageException e) {
            if (e.exitCode() != ExitCode.NOT_WRITABLE) {
                throw e;
            }
        }
        for (S3Object leftover : bucket.list(key(INCOMING + archive)).objects()) {
            String rest = leftover.key().substring(key(INCOMING + archive).length());
            if (rest.isEmpty() || rest.startsWith(".")) {
                bucket.delete(leftover.key());
            }
        }
    }

    /** Returns a local copy of the archive, or a nonexistent path if there is no such archive. */
    @Override
    public Path file(String archive) throws IOException {
        Optional<S3Object> existing = bucket.find(key(archive));
        return existing.isEmpty()
                ? copies.staged(archive)
                : copies.fetch(
                        archive,
                        existing.get().size(),
                        (file, progress) ->
                                transfer.download(key(archive), existing.get().size(), file, progress));
    }

    @Override
    public Path localPath(String archive) throws IOException {
        return copies.staged(archive);
    }

    @Override
    public void release(String archive) throws IOException {
        copies.release(archive);
    }
}
