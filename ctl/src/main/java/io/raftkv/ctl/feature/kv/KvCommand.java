package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.ReadRevision;
import io.raftkv.ctl.base.client.StoredEntry;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefixResolver;
import io.raftkv.ctl.cli.Redacted;
import io.raftkv.ctl.feature.kv.KvCommand.KvGetCommand;
import io.raftkv.ctl.feature.kv.KvCommand.KvListCommand;
import io.raftkv.ctl.feature.kv.KvCommand.KvPutCommand;
import io.raftkv.ctl.feature.kv.history.KvDiffCommand;
import io.raftkv.ctl.feature.kv.history.KvHistoryCommand;
import io.raftkv.ctl.feature.kv.history.KvUndoCommand;
import io.raftkv.ctl.feature.kv.syntax.ExpiryFormat;
import io.raftkv.ctl.feature.kv.syntax.KeyArgument;
import io.raftkv.ctl.feature.kv.syntax.TtlOption;
import io.raftkv.ctl.feature.kv.transfer.KeyCopyCommand;
import io.raftkv.ctl.feature.kv.transfer.KvExportCommand;
import io.raftkv.ctl.feature.kv.transfer.KvImportCommand;
import io.raftkv.ctl.feature.kv.watch.KvWatchCommand;
import io.raftkv.ctl.service.keys.KeyPager;
import io.raftkv.ctl.service.keys.KeyPager.EncodedName;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeyWrite;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.disk.TextFileReader;
import io.raftkv.disk.UserPath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl kv} commands, which read, write and watch keys. */
@Command(
        name = "kv",
        description = "Read, write and watch keys.",
        subcommands = {
            KvGetCommand.class,
            KvPutCommand.class,
            KvEditCommand.class,
            KeyCopyCommand.KvCopyCommand.class,
            KeyCopyCommand.KvMoveCommand.class,
            KvDeleteCommand.class,
            KvListCommand.class,
            KvWatchCommand.class,
            KvHistoryCommand.class,
            KvDiffCommand.class,
            KvUndoCommand.class,
            KvImportCommand.class,
            KvExportCommand.class
        })
public final class KvCommand extends GroupCommand {
    /** Implements {@code raftkvctl kv get}, which prints a key's value. */
    @Command(
            name = "get",
            description = {
                "Print a key's value, byte for byte. On a terminal, control characters are escaped.",
                "With '-o wide', the command shows the key's revision, size, flags, and remaining TTL or session"
                        + " instead. With '-o json' or '-o yaml', the value is base64-encoded.",
                "Up to 1000 keys are read at one revision. Several keys need '-o json', '-o yaml' or '-o wide'.",
                "Exits with code 4 if a key does not exist."
            },
            footer = {
                "raftkvctl kv get config/color",
                "raftkvctl kv get config/color config/size -o json",
                "raftkvctl kv get config/color -o wide",
                "raftkvctl kv get config/color --revision 4294967310",
                "raftkvctl kv get images/logo --to logo.png"
            })
    static final class KvGetCommand extends CtlCommand {
        @Mixin
        private KeyArgument key;

        @Parameters(index = "1..*", paramLabel = "KEY", description = "Further keys to read.")
        private List<String> furtherKeys = new ArrayList<>();

        @Option(
                names = "--stale",
                description = "Read from one node's local state. Works without a leader, but may return outdated data.")
        private boolean stale;

        @Mixin
        private RevisionOption revision;

        @Option(names = "--to", paramLabel = "FILE", description = "Write the value to this file.")
        private Path file;

        /** @param expiresInMs rounded up to a second if the key was read alone */
        private record Value(
                String key,
                String value,
                String encoding,
                long revision,
                int sizeBytes,
                Long expiresInMs,
                String session,
                String holder,
                String flags) {
            static Value of(String key, StoredEntry entry) {
                return new Value(
                        key,
                        Base64.getEncoder().encodeToString(entry.value()),
                        "base64",
                        entry.revision(),
                        entry.value().length,
                        entry.life() instanceof KeyTtl.Timed timed ? timed.leftMillis() : null,
                        entry.life() instanceof KeyTtl.OfSession bound ? bound.id() : null,
                        entry.life() instanceof KeyTtl.Held held ? held.session() : null,
                        KeyFlags.format(entry.flags()));
            }
        }

        private record Values(List<Value> keys, List<String> missing, long revision) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            if (!furtherKeys.isEmpty()) {
                return getSeveral(invocation);
            }
            StoredEntry entry = revision.value()
                    .map(exact -> invocation.client().readAt(key.bytes(), exact, stale))
                    .orElseGet(() -> invocation.client().read(key.bytes(), stale));
            int size = entry.value().length;
            OutputFormat format = invocation.output().format();
            if (file == null
                    ? format == OutputFormat.TABLE
                    : UserPath.isStandardOutput(file)
                            && invocation.output().console().outTerminal()) {
                invocation.output().printValue(entry.value());
                return ExitCode.OK;
            }
            if (file != null) {
                try (OutputFile target = invocation.output().openFile(file, OutputMode.PRIVATE_IF_NEW)) {
                    target.commit(entry.value());
                }
                invocation.info(size + " bytes, revision " + entry.revision() + ", written to " + file);
                return ExitCode.OK;
            }
            Table table = new KeyTable()
                    .add(key.text(), entry.revision(), size, entry.life(), entry.flags())
                    .build(Column.left("REVISION"), Column.left("SIZE"));
            invocation.print(CommandReport.of("KeyValue", Value.of(key.text(), entry))
                    .table(table)
                    .name(key.text()));
            return ExitCode.OK;
        }

        private ExitCode getSeveral(Invocation invocation) {
            if (file != null || invocation.output().format() == OutputFormat.TABLE) {
                throw CtlException.usage(
                        "the values of several keys cannot be written as raw bytes",
                        "use -o json, -o yaml or -o wide, without --to");
            }
            List<String> names =
                    Stream.concat(Stream.of(key.text()), furtherKeys.stream()).toList();
            NamedKeys read = NamedKeys.read(
                    invocation.client(), names.stream().map(key::decode).toList(), revision.value(), stale);
            Values values = new Values(new ArrayList<>(), new ArrayList<>(), read.revision());
            KeyTable table = new KeyTable();
            for (int i = 0; i < names.size(); i++) {
                String name = names.get(i);
                read.entries()
                        .get(i)
                        .ifPresentOrElse(
                                entry -> {
                                    values.keys().add(Value.of(name, entry));
                                    table.add(
                                            name, entry.revision(), entry.value().length, entry.life(), entry.flags());
                                },
                                () -> values.missing().add(name));
            }
            invocation.print(CommandReport.of("KeyValueList", values)
                    .table(table.build(Column.left("REVISION"), Column.left("SIZE")))
                    .names(values.keys().stream().map(Value::key).toList()));
            values.missing()
                    .forEach(name ->
                            invocation.warn("no such key: " + Cell.of(name).text()));
            return values.missing().isEmpty() ? ExitCode.OK : ExitCode.NOT_FOUND;
        }
    }

    /** Implements {@code raftkvctl kv put}, which sets a key's value. */
    @Command(
            name = "put",
            description = {
                "Set a key's value from an argument, a file or stdin.",
                KeyWrite.VALUE_LIMIT_HELP,
                "Without --ttl, the key does not expire, even if it previously had a TTL or a session."
                        + " The write also clears the key's flags and lock holder.",
                "Exits with code 6 if the --if-revision or --if-absent condition is not met, and with code 8 if"
                        + " the outcome of the write is unknown."
            },
            footer = {
                "raftkvctl kv put config/color blue",
                "raftkvctl kv put config/app --file app.json --if-absent",
                "raftkvctl kv put flags/maintenance on --ttl 30m"
            })
    static final class KvPutCommand extends ChangeCommand {
        @Mixin
        private KeyArgument key;

        @Redacted
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "VALUE",
                description = "The value (default: '-', to read it from stdin).")
        private String value;

        @Option(names = "--file", paramLabel = "FILE", description = "Read the value from this file.")
        private Path file;

        @Option(names = "--ttl", paramLabel = "TIME", description = "Expire the key after this time, from 1s to 366d.")
        private String ttl;

        @ArgGroup
        private ConditionOptions condition;

        private record Written(String key, long revision, int sizeBytes, Long ttlMs) {}

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            KeyTtl keyTtl = TtlOption.parse("--ttl", ttl);
            byte[] content = content(invocation);
            String expirySuffix = keyTtl.ttl()
                    .map(time -> "  expires " + ExpiryFormat.of(keyTtl))
                    .orElse("");
            Plan plan = new Plan(
                    "Put " + key.text() + " in " + invocation.context().name(),
                    List.of("write " + content.length + " bytes" + expirySuffix),
                    List.of());
            WriteCondition writeCondition = condition == null ? WriteCondition.ALWAYS : condition.toCondition();
            return Change.of(invocation, plan, Consent.IF_PROTECTED, () -> {
                long revision = invocation.client().put(key.bytes(), content, writeCondition, keyTtl.ttl());
                Long ttlMillis = keyTtl.ttl().map(Duration::toMillis).orElse(null);
                return CommandReport.of("KeyWritten", new Written(key.text(), revision, content.length, ttlMillis))
                        .line(key.text(), "  revision ", revision, expirySuffix)
                        .name(key.text());
            });
        }

        private byte[] content(Invocation invocation) throws IOException {
            if (file != null) {
                if (value != null) {
                    throw CtlException.usage("specify a value or --file, not both");
                }
                return UserPath.isStandardInput(file)
                        ? TextFileReader.bytes(
                                "stdin", invocation.output().console().in(), KeyWrite.VALUE_BYTES_MAX)
                        : TextFileReader.bytes(file, KeyWrite.VALUE_BYTES_MAX);
            }
            if (value != null && !value.equals("-")) {
                return value.getBytes(StandardCharsets.UTF_8);
            }
            if (value == null && invocation.output().console().inTerminal()) {
                throw CtlException.usage(
                        "no value was given", "raftkvctl kv put KEY VALUE, --file FILE, or - for stdin");
            }
            byte[] content =
                    TextFileReader.bytes("stdin", invocation.output().console().in(), KeyWrite.VALUE_BYTES_MAX);
            if (content.length == 0) {
                throw CtlException.usage(
                        "standard input is empty, so there is no value to write",
                        "to write an empty value: raftkvctl kv put KEY ''; to write a value that begins"
                                + " with -: raftkvctl kv put KEY -- VALUE");
            }
            return content;
        }
    }

    /** Implements {@code raftkvctl kv list}, which lists keys in sorted order. */
    @Command(
            name = "list",
            description = {
                "List keys in sorted order.",
                "Keys are read in pages. Each page is consistent, but the whole list is consistent only with"
                        + " --consistent or --revision.",
                "In a pipe or file, a name that is binary or has a line break is omitted, with exit code 3. Use"
                        + " '--values -o json' to get every name.",
                "With --match or --grep, JSON and YAML have one document per key. A table repeats its header after 20,000"
                        + " rows."
            },
            footer = {
                "raftkvctl kv list config/",
                "raftkvctl kv list config/ --match '*.yaml' --grep '^host: db[0-9]'",
                "raftkvctl kv list jobs/ --reverse --limit 10 --values"
            })
    static final class KvListCommand extends CtlCommand {
        private static final String KIND = "KeyList";
        /** A table's column widths depend on all of its rows, so a long list is printed in groups. */
        private static final int GROUP_KEYS_MAX = 20_000;

        private static final int GROUP_NAME_CHARS_MAX = 4 << 20;

        @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "List only keys with this prefix.")
        private String prefix;

        @Option(
                names = "--prefix",
                arity = "0..1",
                paramLabel = "PREFIX",
                description = "The same as the PREFIX argument.")
        private String prefixOption;

        @Option(names = "--start", paramLabel = "KEY", description = "Start at this key.")
        private String start;

        @Option(names = "--end", paramLabel = "KEY", description = "Stop before this key.")
        private String end;

        @Option(names = "--limit", paramLabel = "N", description = "Show at most N keys (default: all).")
        private long limit;

        @Option(names = "--reverse", description = "List keys in descending order.")
        private boolean reverse;

        @Option(
                names = "--values",
                description = "Also show each key's revision, size, flags, and remaining TTL or session. JSON and YAML"
                        + " output also includes the value.")
        private boolean values;

        @Option(
                names = "--stale",
                description = "Read from one node's local state. Works without a leader, but may return outdated data.")
        private boolean stale;

        @Mixin
        private RevisionOption revision;

        @Option(
                names = "--consistent",
                description = "Read all pages at the first page's revision. Needs the revision history.")
        private boolean consistent;

        @Mixin
        private KeySearchOptions search;

        private record Keys(List<JsonNode> keys, int count) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            if (limit < 0) {
                throw CtlException.usage("--limit must not be negative: " + limit);
            }
            boolean withValues = values || invocation.output().format() == OutputFormat.WIDE;
            int page = KeyPager.firstPageSize(withValues || search.needsValues());
            KeyQuery query = new KeyQuery(
                    KeyPrefixResolver.choose(invocation, prefix, prefixOption),
                    Optional.ofNullable(start),
                    Optional.ofNullable(end),
                    reverse,
                    withValues || search.needsValues(),
                    stale,
                    limit > 0 && !search.isGiven() ? (int) Math.min(limit, page) : page,
                    Optional.empty(),
                    revision.value()
                            .<ReadRevision>map(ReadRevision.Exact::new)
                            .orElse(consistent ? new ReadRevision.FirstPage() : ReadRevision.LATEST));
            Iterator<JsonNode> keys = new KeyPager(invocation.client()::keys, query, search.isGiven() ? 0 : limit)
                    .stream()
                            .filter(search.filter())
                            .limit(limit > 0 ? limit : Long.MAX_VALUE)
                            .map(key -> withValues ? key : nameOf(key))
                            .iterator();
            Output output = invocation.output();
            boolean structured = output.format() == OutputFormat.JSON || output.format() == OutputFormat.YAML;
            if (structured && !search.isGiven()) {
                output.printList(KIND, "keys", keys);
                return ExitCode.OK;
            }
            int groupSize = search.isGiven() && (structured || !withValues) ? 1 : GROUP_KEYS_MAX;
            do {
                output.printStreamed(nextGroup(keys, groupSize, withValues));
            } while (keys.hasNext());
            output.requireAllNames();
            return ExitCode.OK;
        }

        /** Only a group of one key has structured output, so a larger group holds no values. */
        private static CommandReport nextGroup(Iterator<JsonNode> keys, int size, boolean withValues) {
            List<JsonNode> group = new ArrayList<>();
            KeyTable table = new KeyTable();
            long nameChars = 0;
            while (group.size() < size && nameChars < GROUP_NAME_CHARS_MAX && keys.hasNext()) {
                JsonNode key = keys.next();
                group.add(size == 1 ? key : nameOf(key));
                nameChars += nameOf(key).asText().length();
                if (withValues) {
                    KeyRecord item = KeyRecord.parse(key);
                    String valueSize = HumanSize.format(item.value().length);
                    table.add(KeyRecord.text(item.key()), item.revision(), valueSize, item.life(), item.flags());
                }
            }
            CommandReport report = CommandReport.of(KIND, new Keys(group, group.size()));
            for (JsonNode key : group) {
                JsonNode name = nameOf(key);
                report.name(name.asText(), name instanceof EncodedName);
            }
            if (withValues) {
                return report.table(table.build(Column.right("REVISION"), Column.right("SIZE")));
            }
            group.forEach(name -> report.line(name.asText()));
            return report.asNameList();
        }

        private static JsonNode nameOf(JsonNode key) {
            JsonNode name = key.isTextual() ? key : key.path("key");
            return key.has("key_encoding") ? new EncodedName(name.asText()) : name;
        }
    }

    /** The mutually exclusive options for a conditional write. */
    static final class ConditionOptions {
        @Option(names = "--if-revision", paramLabel = "N", description = "Write only if the key has this revision.")
        private Long revision;

        @Option(names = "--if-absent", description = "Write only if the key does not exist.")
        private boolean absent;

        WriteCondition toCondition() {
            return absent ? WriteCondition.IF_ABSENT : WriteCondition.ifRevision(revision);
        }
    }
}
