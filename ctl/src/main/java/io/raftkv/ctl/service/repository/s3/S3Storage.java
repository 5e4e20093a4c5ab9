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
 * A bucket, or a part of one. Its objects have the names of the files in a directory, so a copy of them in a directory
 * is a repository too.
 *
 * <p>Nothing here relies on conditional writes, which many stores lack or ignore. What is relied on is that a list shows
 * everything that was written before. So whoever wants a name for themselves writes first and looks after that, as the
 * lock of the repository does. Each such file has a key of its own, {@code NAME.<uuid>}: what its maker writes late can
 * replace nothing of another one. A hidden object beside it says that somebody claims the name, or that it was revoked.
 */
public final class S3Storage implements RepositoryStorage {
    private static final String UUID_PATTERN = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";
    private static final Pattern OWNED = Pattern.compile("(.+)\\.(" + UUID_PATTERN + ")");
    private static final Pattern SIGN = Pattern.compile("\\.((.+)\\." + UUID_PATTERN + ")\\.(claim|gone)\\.new");
    private static final Pattern UNIQUE = Pattern.compile(".*" + UUID_PATTERN + ".*");
    private static final String CLAIM = "claim";
    private static final String GONE = "gone";

    /** Nobody takes longer between a claim and the file. */
    private static final Duration CLAIM_MAX = Duration.ofMinutes(5);
    /** From then on, signs are listed as the temporary files that they are, and the next backup removes them. */
    private static final Duration SIGN_MAX = Duration.ofDays(1);

    private static final int CLAIMS_MAX = 6;
    private static final long BACK_OFF_MILLIS = 150;
    private static final String INCOMING = "incoming/";

    private final S3Address address;
    private final String location;
    private final Bucket bucket;
    private final ArchiveTransfer transfer;
    private final LocalArchiveCache copies;
    /** Keys of the files that were created here, by name. */
    private final Map<String, String> owned = new ConcurrentHashMap<>();
    /** Keys of the files that others created, as a list showed them last. */
    private final Map<String, String> seen = new ConcurrentHashMap<>();

    private final Map<String, PendingUpload> uploads = new ConcurrentHashMap<>();
    private final SmallObjectCache small;

    S3Storage(S3Client client, S3Address address, String location, LocalArchiveCache copies) {
        this.address = address;
        this.location = location;
        this.bucket = new Bucket(client, address);
        this.transfer = new ArchiveTransfer(bucket);
        this.copies = copies;
        this.small = new SmallObjectCache(bucket);
    }

    /**
     * Sends nothing yet.
     *
     * @param location for people, and for {@code --repo}
     * @param copies where archives are made and read
     * @throws CtlException if the address or the settings of AWS cannot be used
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
    public String whereabouts(String archive) {
        return address.url() + archive;
    }

    @Override
    public Optional<ObjectRetention> retention() {
        return Optional.of(new ObjectLockRetention(bucket, this::key));
    }

    private String key(String name) {
        return address.prefix() + name;
    }

    /** What a directory holds, each object told apart by its name. */
    private final class DirectoryListing {
        private final String name;
        private final List<S3Object> files = new ArrayList<>();
        private final List<S3Object> signs = new ArrayList<>();
        private final List<String> folders;

        DirectoryListing(String directory) throws IOException {
            this.name = directory.isEmpty() || directory.endsWith("/") ? directory : directory + "/";
            BucketListing listing = bucket.list(key(name));
            this.folders = listing.folders();
            for (S3Object object : listing.objects()) {
                // Web consoles make an empty object for a folder.
                if (!object.key().equals(key(name))) {
                    (SIGN.matcher(nameIn(object.key())).matches() ? signs : files).add(object);
                }
            }
            files.removeIf(file -> hasSign(file.key(), GONE));
        }

        /** The directory that a file is in. */
        static String of(String file) {
            return file.substring(0, file.lastIndexOf('/') + 1);
        }

        private String nameIn(String key) {
            return key.substring(key(name).length());
        }

        /** The name that it was created with. */
        String fileName(S3Object file) {
            Matcher matcher = OWNED.matcher(nameIn(file.key()));
            return matcher.matches() ? matcher.group(1) : nameIn(file.key());
        }

        boolean hasSign(String key, String kind) {
            return signs.stream().anyMatch(sign -> sign.key().equals(sign(key, kind)));
        }

        List<S3Object> called(String file) {
            return files.stream()
                    .filter(object -> (name + fileName(object)).equals(file))
                    .toList();
        }

        boolean has(String key) {
            return files.stream().anyMatch(file -> file.key().equals(key));
        }

        /** Whether somebody else wants this name, too. */
        boolean isClaimedBesides(String file, String ownClaim) {
            Instant now = signs.stream()
                    .filter(sign -> sign.key().equals(ownClaim))
                    .map(S3Object::lastModified)
                    .findFirst()
                    .orElse(Instant.EPOCH);
            return signs.stream().filter(sign -> !sign.key().equals(ownClaim)).anyMatch(sign -> {
                Matcher matcher = SIGN.matcher(nameIn(sign.key()));
                return matcher.matches()
                        && matcher.group(3).equals(CLAIM)
                        && (name + matcher.group(2)).equals(file)
                        && sign.lastModified().plus(CLAIM_MAX).isAfter(now);
            });
        }
    }

    /** The key of what is said about another object. */
    private static String sign(String key, String kind) {
        int name = key.lastIndexOf('/') + 1;
        return key.substring(0, name) + "." + key.substring(name) + "." + kind + ".new";
    }

    @Override
    public List<StorageItem> list(String directory) throws IOException {
        DirectoryListing now = new DirectoryListing(directory);
        List<StorageItem> items = new ArrayList<>();
        for (S3Object file : now.files) {
            String name = now.fileName(file);
            seen.put(now.name + name, file.key());
            items.add(new StorageItem(name, false, file.size(), file.lastModified()));
        }
        Instant old = Instant.now().minus(SIGN_MAX);
        for (S3Object sign : now.signs) {
            if (sign.lastModified().isBefore(old)) {
                items.add(new StorageItem(now.nameIn(sign.key()), false, sign.size(), sign.lastModified()));
            }
        }
        for (String folder : now.folders) {
            String name = now.nameIn(folder);
            items.add(new StorageItem(name.substring(0, name.length() - 1), true, 0, Instant.EPOCH));
        }
        items.sort(Comparator.comparing(StorageItem::name));
        return items;
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        Optional<byte[]> content = bucket.read(seen.getOrDefault(name, key(name)));
        if (content.isPresent()) {
            return content;
        }
        List<S3Object> there = new DirectoryListing(DirectoryListing.of(name)).called(name);
        return there.isEmpty() ? Optional.empty() : bucket.read(there.get(0).key());
    }

    @Override
    public Map<String, byte[]> readAll(String directory, Predicate<String> wanted) throws IOException {
        DirectoryListing now = new DirectoryListing(directory);
        return small.read(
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
        if (UNIQUE.matcher(name).matches()) { // nobody else can want it
            bucket.put(key, content);
            owned.put(name, key);
            return true;
        }
        String claim = sign(key, CLAIM);
        for (int attempt = 1; attempt <= CLAIMS_MAX; attempt++) {
            bucket.put(claim, new byte[0]);
            try {
                DirectoryListing now = new DirectoryListing(DirectoryListing.of(name));
                if (!now.called(name).isEmpty()) {
                    return false;
                }
                if (!now.isClaimedBesides(name, claim)) {
                    return createAlone(name, key, content);
                }
            } finally {
                bucket.delete(claim);
            }
            backOff(attempt);
        }
        return false;
    }

    /** Looks once more: whoever was stopped since the claim may find the name given to another one. */
    private boolean createAlone(String name, String key, byte[] content) throws IOException {
        bucket.put(key, content);
        if (new DirectoryListing(DirectoryListing.of(name)).called(name).size() > 1) {
            bucket.delete(key);
            return false;
        }
        owned.put(name, key);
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
     * Looks before it writes, because on a machine that slept for days the sign of the revocation may be gone as well;
     * and after that, because it may have been revoked in between.
     */
    @Override
    public boolean refresh(String name, byte[] content) throws IOException {
        String key = owned.get(name);
        if (key == null || !new DirectoryListing(DirectoryListing.of(name)).has(key)) {
            return false;
        }
        bucket.put(key, content);
        if (new DirectoryListing(DirectoryListing.of(name)).has(key)) {
            return true;
        }
        bucket.delete(key);
        return false;
    }

    @Override
    public boolean delete(String name) throws IOException {
        return remove(name, false);
    }

    @Override
    public boolean revoke(String name) throws IOException {
        return remove(name, true);
    }

    private boolean remove(String name, boolean revoked) throws IOException {
        DirectoryListing now = new DirectoryListing(DirectoryListing.of(name));
        List<String> keys =
                new ArrayList<>(now.called(name).stream().map(S3Object::key).toList());
        now.signs.stream().map(S3Object::key).filter(key(name)::equals).forEach(keys::add);
        for (String key : keys) {
            if (revoked) {
                bucket.put(sign(key, GONE), new byte[0]);
            }
            bucket.delete(key);
        }
        seen.remove(name);
        return !keys.isEmpty();
    }

    @Override
    public Path stage(String archive) throws IOException {
        return copies.staged(archive);
    }

    @Override
    public void deliver(String archive) throws IOException {
        copies.send(archive, (file, progress) -> uploads.put(archive, transfer.send(key(archive), file, progress)));
    }

    @Override
    public void publish(String archive) throws IOException {
        if (bucket.find(key(archive)).isPresent()) {
            throw new FileAlreadyExistsException(whereabouts(archive));
        }
        transfer.complete(uploads.get(archive), copies.staged(archive));
        uploads.remove(archive);
    }

    /**
     * An upload that is ended here can never be completed by a maker who was taken for dead. Without the permission to
     * do so, it stays until the rules of the bucket end it: that must not prevent a backup.
     */
    @Override
    public void discard(String archive) throws IOException {
        copies.release(archive);
        PendingUpload own = uploads.remove(archive);
        try {
            if (own != null) {
                transfer.abort(own.key(), own.id());
            } else if (bucket.find(key(archive)).isEmpty()) {
                transfer.abortAll(key(archive));
            }
        } catch (RemoteStorageException e) {
            if (e.exitCode() != ExitCode.NOT_WRITABLE) {
                throw e;
            }
        }
        for (S3Object left : bucket.list(key(INCOMING + archive)).objects()) {
            String rest = left.key().substring(key(INCOMING + archive).length());
            if (rest.isEmpty() || rest.startsWith(".")) {
                bucket.delete(left.key());
            }
        }
    }

    /** A file that does not exist if there is no such archive. */
    @Override
    public Path file(String archive) throws IOException {
        Optional<S3Object> there = bucket.find(key(archive));
        return there.isEmpty()
                ? copies.staged(archive)
                : copies.fetch(
                        archive,
                        there.get().size(),
                        (file, progress) ->
                                transfer.fetch(key(archive), there.get().size(), file, progress));
    }

    @Override
    public Path place(String archive) throws IOException {
        return copies.staged(archive);
    }

    @Override
    public void release(String archive) throws IOException {
        copies.release(archive);
    }
}
