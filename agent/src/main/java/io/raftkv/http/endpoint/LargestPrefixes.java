package io.raftkv.http.endpoint;

import io.raftkv.api.usage.PrefixUsage;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.http.codec.PercentEncoding;
import io.raftkv.statemachine.KeySpaceReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the longest prefixes that each occupy at least a tenth of the keys' disk space. The search bisects the database's
 * size estimates one byte at a time, so its cost does not depend on the number of keys.
 */
final class LargestPrefixes {
    private static final int SHARES = 10;
    /** The estimates for less data depend too much on block boundaries. */
    private static final long BYTES_MIN = 2 << 20;

    private static final int PREFIX_BYTES_MAX = 128;

    private final KeySpaceReader view;
    private final long thresholdBytes;
    private final Set<Bytes> found = new TreeSet<>();

    private LargestPrefixes(KeySpaceReader view) {
        this.view = view;
        this.thresholdBytes = Math.max(BYTES_MIN, view.estimateDiskBytes(KeyRange.ALL) / SHARES);
    }

    static List<PrefixUsage> find(KeySpaceReader view) {
        LargestPrefixes search = new LargestPrefixes(view);
        search.extend(Bytes.EMPTY, 0, 0xff);
        return search.found.stream()
                .filter(search::hasKeys)
                .map(prefix -> new PrefixUsage(
                        PercentEncoding.encode(prefix).replace("%2F", "/").replace("%3A", ":"),
                        view.estimateDiskBytes(KeyRange.prefix(prefix))))
                .sorted(Comparator.comparingLong(PrefixUsage::bytes).reversed())
                .toList();
    }

    /** Searches the keys whose next byte is between {@code low} and {@code high}, and returns whether a prefix was found. */
    private boolean extend(Bytes prefix, int low, int high) {
        Bytes first = append(prefix, low);
        if (view.estimateDiskBytes(new KeyRange(first, append(prefix, high).endOfPrefix())) < thresholdBytes) {
            return false;
        }
        if (low < high) {
            int middle = (low + high) / 2;
            boolean inLowerHalf = extend(prefix, low, middle);
            return extend(prefix, middle + 1, high) || inLowerHalf;
        }
        if (first.length() == PREFIX_BYTES_MAX || !extend(first, 0, 0xff)) {
            found.add(directoryOf(first));
        }
        return true;
    }

    /** Deleted keys occupy space until their files are compacted. */
    private boolean hasKeys(Bytes prefix) {
        boolean[] any = {false};
        view.scanKeys(KeyNamespace.DATA, KeyRange.prefix(prefix), key -> {
            any[0] = true;
            return Optional.empty();
        });
        return any[0];
    }

    /** Cuts a prefix after its last slash or, without one, its last other separator, so that {@code job-17} becomes {@code job-}. */
    private static Bytes directoryOf(Bytes prefix) {
        String text = new String(prefix.unsafeArray(), StandardCharsets.ISO_8859_1);
        int last = text.lastIndexOf('/');
        if (last <= 0) {
            last = "-_.:".chars().map(text::lastIndexOf).max().orElseThrow();
        }
        return last <= 0 ? prefix : Bytes.wrap(Arrays.copyOf(prefix.unsafeArray(), last + 1));
    }

    private static Bytes append(Bytes prefix, int next) {
        byte[] longer = Arrays.copyOf(prefix.unsafeArray(), prefix.length() + 1);
        longer[prefix.length()] = (byte) next;
        return Bytes.wrap(longer);
    }
}
