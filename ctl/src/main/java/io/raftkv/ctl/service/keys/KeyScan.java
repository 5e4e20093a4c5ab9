package io.raftkv.ctl.service.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.ExportStream;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.output.CtlException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the live keys below a prefix at one revision, if possible. More than one page is streamed. If the agent cannot
 * stream, or the stream is interrupted, the scan continues in pages, which keep the revision as long as nothing is
 * written or the revision history covers it.
 */
public final class KeyScan implements KeyCursor {
    public static final String MIXED_PROBLEM =
            "the keys were not read at one revision, because the cluster was written to, and"
                    + " the agent is older than 2.0.0 or its response was interrupted";
    public static final String MIXED_REMEDY =
            "run the command again, with upgraded agents or after raftkvctl revisions enable";

    private static final Set<ErrorCode> HISTORY_ERRORS =
            Set.of(ErrorCode.NOT_SUPPORTED, ErrorCode.COMPACTED, ErrorCode.TOO_LARGE);

    private final AgentClient client;
    private final KeyQuery query;
    private final long revision;
    private KeyPager pages;
    private byte[] lastKey = new byte[0];
    /** The key at which pages restart, because a query cannot name a binary key. */
    private Optional<String> lastTextKey = Optional.empty();

    private boolean mixed;

    public KeyScan(AgentClient client, String prefix) {
        this.client = client;
        query = KeyQuery.ofPrefix(Optional.of(prefix), true, KeyPager.KEYS_PER_PAGE);
        KeysResponse first = client.keys(query);
        Optional<ExportStream> stream = first.hasMore() ? client.export(prefix) : Optional.empty();
        revision = stream.map(ExportStream::revision).orElse(first.revision());
        pages = stream.isPresent()
                ? new KeyPager(next -> stream.get().nextPage(), query, 0)
                : new KeyPager(next -> next.cursor().isEmpty() ? first : page(next), query, 0);
    }

    /** Returns a cursor that throws instead of continuing at another revision. */
    public static KeyCursor atOneRevision(AgentClient client, String prefix) {
        KeyScan scan = new KeyScan(client, prefix);
        return () -> {
            Optional<KeyRecord> key = scan.next();
            if (scan.mixed) {
                throw CtlException.refused(MIXED_PROBLEM, MIXED_REMEDY);
            }
            return key;
        };
    }

    /** Returns the revision of the first keys. */
    public long revision() {
        return revision;
    }

    /** Returns whether the keys so far may come from different revisions. */
    public boolean isMixed() {
        return mixed;
    }

    @Override
    public Optional<KeyRecord> next() {
        Optional<KeyRecord> next;
        do {
            next = read().map(KeyRecord::parse);
        } while (next.isPresent() && Arrays.compareUnsigned(next.get().key(), lastKey) <= 0);
        if (next.isPresent()) {
            lastKey = next.get().key();
            lastTextKey = LosslessUtf8.decode(lastKey).or(() -> lastTextKey);
        }
        return next;
    }

    private Optional<JsonNode> read() {
        try {
            return pages.next();
        } catch (UncheckedIOException interrupted) {
            // The scan continues in pages.
        } catch (AgentException e) {
            if (mixed || !HISTORY_ERRORS.contains(e.errorCode())) {
                throw e;
            }
            mixed = true;
        }
        pages = new KeyPager(mixed ? client::keys : this::page, query.from(lastTextKey), 0);
        return read();
    }

    /** The cursor of a page from the history keeps the following pages at the same revision. */
    private KeysResponse page(KeyQuery next) {
        KeysResponse page = client.keys(next);
        return page.revision() == revision ? page : client.keys(next.atRevision(revision));
    }
}
