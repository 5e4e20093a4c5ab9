package io.raftkv.backup;

import io.raftkv.backup.TarBytes.Entry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/** Derives malicious or corrupt archives from a valid archive. All of them are small, whatever size they declare. */
public final class MaliciousArchives {
    private static final long HUGE_BYTES = 077777777777L;
    private static final int ENTRIES = 200_100;
    private static final int MEMBERS = 100;
    private static final int FLIPPED_BYTES = 64;

    /** A defect in an archive, with the expected error message. */
    public enum Harm {
        TRAVERSAL("the name \".*\" has a component that is empty, '\\.' or '\\.\\.'"),
        ABSOLUTE_NAME("the name \".*\" is absolute"),
        SYMBOLIC_LINK("an entry of type '2'"),
        HARD_LINK("an entry of type '1'"),
        DEVICE("an entry of type '[346]'"),
        HUGE_FILE("is not in the manifest|unpacks to more than"),
        HUGE_HEADER("a header of \\d+ bytes"),
        /** A header that declares 8 GiB, followed by many small gzip members that contain only zeros. */
        MANY_MEMBERS("incomplete"),
        MANY_ENTRIES("more than 200000 entries"),
        CUT("incomplete|corrupt"),
        FLIPPED("."),
        WRONG_DIGEST("SHA-256 differs from the manifest|different"),
        /** The archive's manifest has another cluster ID than its snapshot's manifest. */
        OTHER_CLUSTER("does not match|its log is not intact: "),
        NEWER_FORMAT("format version|version 99");

        private final Pattern reason;

        Harm(String reason) {
            this.reason = Pattern.compile(reason);
        }

        /** Returns whether an error message describes this defect. */
        public boolean matchesMessage(String message) {
            return reason.matcher(message).find();
        }
    }

    private final byte[] original;
    private final List<Entry> entries;
    private final String top;
    private byte[] manyEntries = new byte[0];

    /** @param archive a valid RaftKV backup with a snapshot and a log */
    public MaliciousArchives(Path archive) throws IOException {
        original = Files.readAllBytes(archive);
        entries = TarBytes.read(archive);
        top = entries.get(0).name();
    }

    /** Writes an archive with the defect to {@code target}. */
    public void write(Harm harm, Random random, Path target) throws IOException {
        switch (harm) {
            case TRAVERSAL -> {
                String up = "../".repeat(1 + random.nextInt(12)) + "evil";
                String name = random.nextBoolean() ? up : top + "snapshots/" + up;
                TarBytes.write(target, with(random, Entry.file(name, evil())));
            }
            case ABSOLUTE_NAME -> TarBytes.write(target, with(random, Entry.file("/tmp/evil", evil())));
            case SYMBOLIC_LINK -> TarBytes.write(target, with(random, Entry.of(top + "snapshots/evil", '2')));
            case HARD_LINK -> TarBytes.write(target, with(random, Entry.of(top + "snapshots/evil", '1')));
            case DEVICE ->
                TarBytes.write(target, with(random, Entry.of(top + "evil", "346".charAt(random.nextInt(3)))));
            case HUGE_FILE -> TarBytes.write(target, with(random, new Entry(top + "evil", '0', HUGE_BYTES, evil())));
            case HUGE_HEADER ->
                TarBytes.write(
                        target, with(random, new Entry("evil", "Lx".charAt(random.nextInt(2)), HUGE_BYTES, evil())));
            case MANY_MEMBERS -> manyMembers(target);
            case MANY_ENTRIES -> manyEntries(target);
            case CUT -> Files.write(target, Arrays.copyOf(original, 1 + random.nextInt(original.length - 1)));
            case FLIPPED -> {
                byte[] changed = original.clone();
                // The range is longer than the unchecked part of a gzip header, so the change is always detectable.
                int from = random.nextInt(changed.length - FLIPPED_BYTES);
                for (int at = from; at < from + FLIPPED_BYTES; at++) {
                    changed[at] ^= (byte) (1 << random.nextInt(8));
                }
                Files.write(target, changed);
            }
            case WRONG_DIGEST -> {
                List<Integer> files = new ArrayList<>();
                for (int at = 0; at < entries.size(); at++) {
                    if (entries.get(at).content().length > 0
                            && !entries.get(at).name().endsWith("MANIFEST.json")) {
                        files.add(at);
                    }
                }
                List<Entry> changed = new ArrayList<>(entries);
                int at = files.get(random.nextInt(files.size()));
                byte[] content = changed.get(at).content().clone();
                content[random.nextInt(content.length)] ^= 1;
                changed.set(at, Entry.file(changed.get(at).name(), content));
                TarBytes.write(target, changed);
            }
            case OTHER_CLUSTER ->
                TarBytes.write(
                        target,
                        withManifest(
                                "(\"cluster_id\"\\s*:\\s*)\"[^\"]*\"",
                                "$1\"" + new UUID(random.nextLong(), random.nextLong()) + "\""));
            case NEWER_FORMAT -> TarBytes.write(target, withManifest("(\"format_version\"\\s*:\\s*)\\d+", "$199"));
        }
    }

    private static byte[] evil() {
        return "evil".getBytes(StandardCharsets.UTF_8);
    }

    private List<Entry> with(Random random, Entry added) {
        List<Entry> changed = new ArrayList<>(entries);
        changed.add(2 + random.nextInt(entries.size() - 1), added);
        return changed;
    }

    private List<Entry> withManifest(String pattern, String replacement) {
        List<Entry> changed = new ArrayList<>(entries);
        Entry manifest = entries.get(1);
        String text = new String(manifest.content(), StandardCharsets.UTF_8);
        String other = Pattern.compile(pattern).matcher(text).replaceFirst(replacement);
        if (other.equals(text)) {
            throw new AssertionError(pattern + " is not in " + text);
        }
        changed.set(1, Entry.file(manifest.name(), other.getBytes(StandardCharsets.UTF_8)));
        return changed;
    }

    private static void manyMembers(Path target) throws IOException {
        ByteArrayOutputStream header = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(header)) {
            gzip.write(TarBytes.header(new Entry("evil", '0', HUGE_BYTES, new byte[0])));
        }
        ByteArrayOutputStream zeros = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(zeros)) {
            gzip.write(new byte[1 << 20]);
        }
        try (OutputStream output = Files.newOutputStream(target)) {
            header.writeTo(output);
            for (int count = 0; count < MEMBERS; count++) {
                zeros.writeTo(output);
            }
        }
    }

    private void manyEntries(Path target) throws IOException {
        if (manyEntries.length == 0) {
            List<Entry> all = new ArrayList<>(ENTRIES);
            for (int number = 0; number < ENTRIES; number++) {
                all.add(Entry.of("evil" + number, '5'));
            }
            TarBytes.write(target, all);
            manyEntries = Files.readAllBytes(target);
        }
        Files.write(target, manyEntries);
    }
}
