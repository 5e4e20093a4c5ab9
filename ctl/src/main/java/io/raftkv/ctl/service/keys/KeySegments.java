package io.raftkv.ctl.service.keys;

import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.KeyQuery;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the keys that begin with a text, each cut after the next slash, in a bounded number of requests. */
public record KeySegments(AgentClient client, String typed) {
    private static final int PAGE_KEYS = 50;
    private static final int PAGES_MAX = 30;

    /** Requests only the prefixes that the token may read, because the agent audits a denied request. */
    public Stream<String> list() {
        return client.whoAmI().grants().stream()
                .filter(grant -> grant.role().includes(Role.READ))
                .map(Grant::prefix)
                .map(granted -> typed.startsWith(granted) ? typed : granted)
                .filter(prefix -> prefix.startsWith(typed))
                .distinct()
                .flatMap(prefix -> scan(KeyQuery.ofPrefix(Optional.of(prefix), false, PAGE_KEYS)).stream())
                .filter(KeySegments::isText);
    }

    private List<String> scan(KeyQuery all) {
        List<String> segments = new ArrayList<>();
        KeyQuery query = all;
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            KeysResponse page = read(query, segments);
            if (!page.hasMore()) {
                return segments;
            }
            query = query.after(page.nextCursor(), PAGE_KEYS);
            String last = segments.get(segments.size() - 1);
            if (last.endsWith("/") && !last.equals(typed) && isText(last)) {
                query = query.from(Optional.of(last.replaceFirst("/\\z", "0"))); // '0' follows '/'
            }
        }
        read(all.reversed(), segments); // without the last keys, a shell would insert too long a common prefix
        return segments;
    }

    private KeysResponse read(KeyQuery query, List<String> segments) {
        KeysResponse page = client.keys(query);
        for (int i = 0; i < page.keys().size(); i++) {
            String name = page.keys().get(i).textValue();
            boolean binary =
                    page.percentEncoded() != null && page.percentEncoded().contains(i);
            String key = binary ? URLDecoder.decode(name, StandardCharsets.UTF_8) : name;
            int slash = key.indexOf('/', typed.length());
            segments.add(slash < 0 ? key : key.substring(0, slash + 1));
        }
        return page;
    }

    private static boolean isText(String segment) {
        return !segment.contains("\0") && !segment.contains("\uFFFD");
    }
}
