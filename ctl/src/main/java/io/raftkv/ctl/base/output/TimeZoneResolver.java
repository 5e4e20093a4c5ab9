package io.raftkv.ctl.base.output;

import io.raftkv.disk.TextFileReader;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.TreeMap;

/**
 * Interprets {@code TZ} as {@code date} does. Java understands only zone names: for a file or a POSIX rule it applies one
 * fixed offset all year, and it reverses the sign of {@code GMT+3}.
 */
public final class TimeZoneResolver {
    private static final String DATABASE = "/zoneinfo/";

    private TimeZoneResolver() {}

    /** Sets the default time zone of this process. An invalid file or rule causes a warning, and UTC is used. */
    public static void install(String variable, PrintStream err) {
        try {
            Optional<TimeZone> zone = of(variable);
            if (zone.isPresent()) {
                TimeZone.setDefault(zone.get());
            }
        } catch (IOException | DateTimeException e) {
            err.println(TerminalEscaper.escapeMessage("warning: times are in UTC, because TZ=" + variable
                    + " cannot be used: " + ErrorMessages.reason(e)));
            TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        }
    }

    /** Returns empty for a zone name, which Java handles itself. */
    static Optional<TimeZone> of(String variable) throws IOException {
        String text = variable.startsWith(":") ? variable.substring(1) : variable;
        if (text.startsWith("/")) {
            return Optional.of(ofFile(Path.of(text)));
        }
        if (text.isEmpty()) {
            return Optional.of(TimeZone.getTimeZone("UTC"));
        }
        return text.matches("[^/]*\\d.*") ? Optional.of(ofRule(text)) : Optional.empty();
    }

    /** A file outside the time zone database has no zone name, but ends with its current rule (RFC 8536, section 3.3). */
    private static TimeZone ofFile(Path file) throws IOException {
        String path = file.toRealPath().toString();
        String name = path.contains(DATABASE) ? path.substring(path.lastIndexOf(DATABASE) + DATABASE.length()) : "";
        if (ZoneId.getAvailableZoneIds().contains(name)) {
            return TimeZone.getTimeZone(name);
        }
        String content = new String(TextFileReader.bytes(file), StandardCharsets.ISO_8859_1);
        if (!content.startsWith("TZif") || !content.endsWith("\n")) {
            throw new DateTimeException("it is not a time zone file of version 2 or later");
        }
        int end = content.length() - 1;
        return ofRule(content.substring(content.lastIndexOf('\n', end - 1) + 1, end));
    }

    private static TimeZone ofRule(String text) {
        ZoneRules rules = PosixZoneRule.parse(text);
        String id = "TZ/" + text.replaceAll("[^A-Za-z0-9/.+-]", "_");
        if (!ZoneId.getAvailableZoneIds().contains(id)) {
            ZoneRulesProvider.registerProvider(new SingleZone(id, rules));
        }
        // ZoneId.systemDefault() looks up the registered rules by this ID.
        return new SimpleTimeZone(rules.getOffset(Instant.now()).getTotalSeconds() * 1000, id);
    }

    private static final class SingleZone extends ZoneRulesProvider {
        private final String id;
        private final ZoneRules rules;

        SingleZone(String id, ZoneRules rules) {
            this.id = id;
            this.rules = rules;
        }

        @Override
        protected Set<String> provideZoneIds() {
            return Set.of(id);
        }

        @Override
        protected ZoneRules provideRules(String zoneId, boolean forCaching) {
            return rules;
        }

        @Override
        protected NavigableMap<String, ZoneRules> provideVersions(String zoneId) {
            return new TreeMap<>(Map.of("POSIX", rules));
        }
    }
}
