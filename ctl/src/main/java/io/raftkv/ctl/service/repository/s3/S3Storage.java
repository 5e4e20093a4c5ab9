package io.raftkv.ctl.service.repository.s3;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.RepositoryLockTiming;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.storage.LocalArchiveCache;
import io.raftkv.ctl.service.repository.storage.ObjectRetention;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import io.raftkv.util.Check;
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
 * marker object next to the file records that the file was revoked.
 */
public final class S3Storage implements RepositoryStorage {
    private static final String UUID_PATTERN = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";
    private static final Pattern OWNED = Pattern.compile("(.+)\\.(" + UUID_PATTERN + ")");
    /** Also matches the claims that versions up to 1.2.0 write before they create a file. */
    private static final Pattern MARKER = Pattern.compile("\\..+\\." + UUID_PATTERN + "\\.(?:claim|gone)\\.new");

    private static final Pattern UNIQUE = Pattern.compile(".*" + UUID_PATTERN + ".*");

    /** A file that was written this recently is confirmed without being rewritten. */
    private static final Duration FRESH_AGE_MAX = RepositoryLockTiming.DEFAULT.heartbeat();
    /** S3 rejects a client whose clock is off by 15 minutes, so two clients differ by half of this at most. */
    private static final Duration CLOCK_SKEW_MARGIN = Duration.ofHours(1);
    /** Markers older than this are listed as temporary files, so that the next backup removes them. */
    private static final Duration MARKER_TTL = Duration.ofDays(1);

    private static final int CREATE_ATTEMPTS_MAX = 6;
    private static final long BACK_OFF_MILLIS = 150;
    private static final String INCOMING = "incoming/";
    private static final String LOCK_PREFIX = LOCKS + "/";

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
    private final TransientObjects transientObjects;
    /** The ID at which listings start, if this is a view from {@link #since}. */
    private final Optional<BackupId> firstListed;

    S3Storage(S3Client client, S3Address address, String location, LocalArchiveCache copies) {
        this.address = address;
        this.location = location;
        this.bucket = new S3BucketClient(client, address);
        this.transfer = new S3ArchiveClient(bucket);
        this.copies = copies;
        this.objectCache = new SmallObjectCache(bucket);
        this.transientObjects = new TransientObjects(bucket);
        this.firstListed = Optional.empty();
    }

    private S3Storage(S3Storage whole, BackupId firstListed) {
        this.address = whole.address;
        this.location = whole.location;
        this.bucket = whole.bucket;
        this.transfer = whole.transfer;
        this.copies = whole.copies;
        this.objectCache = whole.objectCache;
        this.transientObjects = whole.transientObjects;
        this.firstListed = Optional.of(firstListed);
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

    @Override
    public Optional<RepositoryStorage> since(Instant start) {
        return address.asOf().isPresent()
                ? Optional.empty()
                : Optional.of(new S3Storage(this, BackupId.of(start.minus(CLOCK_SKEW_MARGIN), 1)));
    }

    @Override
    public Optional<String> performanceWarning() {
        if (!transientObjects.isVersionDeletionDenied()) {
            return Optional.empty();
        }
        String objects = address.bucket() + "/" + address.prefix();
        return Optional.of("each upload leaves delete markers in " + address.url()
                + " that slow down later uploads; allow s3:DeleteObjectVersion on " + objects + LOCK_PREFIX + "* and "
                + objects + INCOMING + "* only, remove any default retention period from the bucket, and restart"
                + " this command");
    }

    /** Returns whether the file is in a directory of {@link #create}, where its key may differ from its name. */
    private static boolean isTransient(String name) {
        return name.startsWith(LOCK_PREFIX) || name.startsWith(INCOMING);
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
            this.name = directory.isEmpty() || directory.endsWith("/") ? directory : directory + "/";
            BucketListing listing = firstListed.isEmpty() || name.equals(LOCK_PREFIX)
                    ? bucket.list(key(name))
                    : bucket.listAfter(key(name + BackupId.PREFIX), key(name + firstListed.get()));
            this.folders = listing.folders();
            for (S3Object object : listing.objects()) {
                // Web consoles represent a folder as an empty object.
                if (!object.key().equals(key(name))) {
                    (MARKER.matcher(relativeName(object.key())).matches() ? markers : files).add(object);
                }
            }
            files.removeIf(file -> markers.stream().map(S3Object::key).anyMatch(tombstone(file.key())::equals));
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
            return withoutOwner(relativeName(file.key()));
        }
    }

    private static String withoutOwner(String key) {
        Matcher matcher = OWNED.matcher(key);
        return matcher.matches() ? matcher.group(1) : key;
    }

    /** Returns the keys that hold a file. The cost does not depend on the directory's other files or delete markers. */
    private List<String> keysOf(String name) throws IOException {
        if (!isTransient(name)) {
            return bucket.find(key(name)).map(S3Object::key).stream().toList();
        }
        List<String> keys = new ArrayList<>();
        for (S3Object object : bucket.list(key(name)).objects()) {
            if (withoutOwner(object.key()).equals(key(name)) && !isRevoked(object.key())) {
                keys.add(object.key());
            }
        }
        return keys;
    }

    private boolean isRevoked(String key) throws IOException {
        return bucket.find(tombstone(key)).isPresent();
    }

    /** Returns the key of the marker that revokes an object. */
    private static String tombstone(String key) {
        int name = key.lastIndexOf('/') + 1;
        return key.substring(0, name) + "." + key.substring(name) + ".gone.new";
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
        if (content.isPresent() || !isTransient(name)) {
            return content;
        }
        List<String> keys = keysOf(name);
        return keys.isEmpty() ? Optional.empty() : bucket.read(keys.get(0));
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
        if (isTransient(name)) {
            transientObjects.put(key(name), content);
        } else {
            bucket.put(key(name), content);
        }
    }

    /** Concurrent callers may see each other and all withdraw. They then retry after a random delay. */
    @Override
    public boolean create(String name, byte[] content) throws IOException {
        Check.argument(isTransient(name), "%s is neither a lock nor an in-progress marker", name);
        for (int attempt = 1; attempt <= CREATE_ATTEMPTS_MAX; attempt++) {
            String key = key(name) + "." + UUID.randomUUID();
            transientObjects.put(key, content);
            boolean created = false;
            try {
                // A unique name cannot be contended.
                created = UNIQUE.matcher(name).matches() || keysOf(name).equals(List.of(key));
            } finally {
                if (!created) {
                    transientObjects.delete(key);
                }
            }
            if (created) {
                ownedKeys.put(name, key);
                return true;
            }
            backOff(attempt);
            if (!keysOf(name).isEmpty()) {
                return false;
            }
        }
        return false;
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
        if (key == null || !isLive(key)) {
            return false;
        }
        transientObjects.put(key, content);
        if (isLive(key)) {
            return true;
        }
        transientObjects.delete(key);
        return false;
    }

    private boolean isLive(String key) throws IOException {
        return bucket.find(key).isPresent() && !isRevoked(key);
    }

    /** Measures the file's age by the store's clock, because this host's clocks may stop while it is suspended. */
    @Override
    public boolean confirm(String name, byte[] content) throws IOException {
        String key = ownedKeys.get(name);
        return key != null && bucket.isYoungerThan(key, FRESH_AGE_MAX) ? !isRevoked(key) : refresh(name, content);
    }

    @Override
    public boolean delete(String name) throws IOException {
        String owned = ownedKeys.remove(name);
        if (owned == null) {
            return remove(name, false);
        }
        listedKeys.remove(name);
        transientObjects.delete(owned);
        return true;
    }

    @Override
    public boolean revoke(String name) throws IOException {
        return remove(name, true);
    }

    private boolean remove(String name, boolean revoked) throws IOException {
        ownedKeys.remove(name);
        List<String> keys = keysOf(name);
        for (String key : keys) {
            if (revoked) {
                bucket.put(tombstone(key), new byte[0]);
            }
            transientObjects.delete(key);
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
        for (String leftover : accompanyingKeys(key(INCOMING + archive))) {
            transientObjects.delete(leftover);
        }
    }

    /** Returns the keys that belong to a staged archive. Only another process's keys must be listed. */
    private List<String> accompanyingKeys(String staged) throws IOException {
        List<String> own = transientObjects.keysStartingWith(staged + ".");
        if (!own.isEmpty()) {
            return own;
        }
        return bucket.list(staged).objects().stream()
                .map(S3Object::key)
                .filter(key -> key.equals(staged) || key.startsWith(staged + "."))
                .toList();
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
