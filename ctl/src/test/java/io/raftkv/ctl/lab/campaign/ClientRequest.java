package io.raftkv.ctl.lab.campaign;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One request of the writer script, which writes the keys {@code app/1}, {@code app/2} and so on, once each.
 *
 * @param status the HTTP status or its equivalent for the etcd API, or 0 if the outcome is unknown
 */
record ClientRequest(boolean write, long key, long startMillis, long endMillis, int status, long revision, long epoch) {
    static ClientRequest parse(String line) {
        String[] fields = line.split(" ", -1);
        return new ClientRequest(
                fields[0].equals("PUT"),
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]),
                Integer.parseInt(fields[4]),
                Long.parseLong(fields[5]),
                Long.parseLong(fields[6]));
    }

    /** Returns the numbers of the writer's keys that occur in a text. */
    static Set<Long> keysIn(String text) {
        return Pattern.compile("app/(\\d+)")
                .matcher(text)
                .results()
                .map(match -> Long.valueOf(match.group(1)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean isAcknowledgedWrite() {
        return write && status / 100 == 2;
    }
}
