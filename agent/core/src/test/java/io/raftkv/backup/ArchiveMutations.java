package io.raftkv.backup;

import io.raftkv.backup.TarBytes.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Corrupts archives as disks, networks and manual edits do. */
final class ArchiveMutations {
    private ArchiveMutations() {}

    /** Truncates the archive, flips a bit, zeroes a range, or copies a range to another offset. */
    static byte[] ofBytes(Random random, byte[] original) {
        byte[] changed = original.clone();
        switch (random.nextInt(4)) {
            case 0 -> {
                return Arrays.copyOf(changed, random.nextInt(changed.length));
            }
            case 1 -> changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
            case 2 -> {
                int from = random.nextInt(changed.length);
                Arrays.fill(changed, from, Math.min(changed.length, from + random.nextInt(2000)), (byte) 0);
            }
            default -> {
                int from = random.nextInt(changed.length);
                int length = Math.min(random.nextInt(3000), changed.length - from);
                System.arraycopy(original, random.nextInt(changed.length - length), changed, from, length);
            }
        }
        return changed;
    }

    /** Removes or duplicates a tar entry, or changes its type, content or name. */
    static List<Entry> ofEntries(Random random, List<Entry> original) {
        List<Entry> changed = new ArrayList<>(original);
        int at = random.nextInt(changed.size());
        Entry entry = changed.get(at);
        switch (random.nextInt(5)) {
            case 0 -> changed.remove(at);
            case 1 -> changed.add(at, changed.get(random.nextInt(changed.size())));
            case 2 ->
                changed.set(
                        at, new Entry(entry.name(), (char) random.nextInt(128), entry.claimedSize(), entry.content()));
            case 3 -> {
                byte[] content = entry.content().clone();
                if (content.length > 0) {
                    content[random.nextInt(content.length)] ^= (byte) (1 << random.nextInt(8));
                }
                changed.set(at, new Entry(entry.name(), entry.type(), entry.claimedSize(), content));
            }
            default -> {
                String name = changed.get(random.nextInt(changed.size())).name();
                changed.set(at, new Entry(name, entry.type(), entry.claimedSize(), entry.content()));
            }
        }
        return changed;
    }
}
