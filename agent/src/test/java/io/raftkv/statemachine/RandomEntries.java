package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.ComparisonOperator;
import io.raftkv.command.Condition;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyComparison;
import io.raftkv.command.KeyField;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.RangeCondition;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.RangeStep;
import io.raftkv.command.SessionOptions;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Generates random logs over so few keys that writes conflict often. Most logs enable the Consul API and the revision history. */
public final class RandomEntries {
    /** Prefixes of all keys, half of the keys, one key and no key. */
    public static final List<Bytes> PREFIXES =
            Stream.of("", "0/", "1/", "1/2", "2/").map(Bytes::utf8).toList();

    private static final int KEYS = 6;

    private final Random random;
    /** Applies the generated entries, so that later commands can refer to existing sessions and revisions. */
    private final KvStateMachine machine = new KvStateMachine(new MemoryKeySpace());

    private final List<Long> sessions = new ArrayList<>(List.of(1L));
    private long term = 1;
    private long index;

    public RandomEntries(long seed) {
        random = new Random(seed);
    }

    public List<CommittedEntry> next(int count) {
        List<CommittedEntry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            term += random.nextInt(20) == 0 ? 1 : 0;
            index += random.nextInt(10) == 0 ? 2 : 1;
            CommittedEntry entry = new CommittedEntry(new LogPosition(term, index), group());
            entries.add(entry);
            for (CommandResult result :
                    machine.apply(entry.position(), entry.group()).results()) {
                if (result instanceof CommandResult.SessionOpened opened) {
                    sessions.add(opened.id());
                }
            }
        }
        return entries;
    }

    private CommandGroup group() {
        List<Command> commands = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            commands.add(command());
        }
        ClockReading clock = new ClockReading(term - random.nextInt(2), index * 10 + random.nextInt(30));
        return new CommandGroup(1000 + random.nextInt(500), CommandGroup.needClock(commands) ? clock : null, commands);
    }

    private Command command() {
        if (RevisionsRecord.read(machine.keySpace()).isPresent() && random.nextInt(3) == 0) {
            return historyCommand();
        }
        if (ConsulRecord.read(machine.keySpace()).isPresent() && random.nextBoolean()) {
            return consulCommand();
        }
        return switch (random.nextInt(25)) {
            case 0 -> new Command.OpenEpoch(1 + random.nextInt(3));
            case 1, 2 -> new Command.OpenSession(1000, value(), value());
            case 3 -> new Command.EndSession(session(), random.nextBoolean() ? 0 : term - random.nextInt(2));
            case 4, 5 -> expire();
            case 6 -> random.nextInt(3) == 0 ? new Command.EnableConsul(value()) : write();
            case 7 ->
                random.nextInt(3) == 0
                        ? new Command.EnableHistory(1000, 100 + random.nextInt(4000), random.nextInt(300))
                        : write();
            default -> write();
        };
    }

    private Command historyCommand() {
        if (random.nextInt(10) == 0) {
            return new Command.PruneHistory(machine.keySpace().header().revision() - random.nextInt(30));
        }
        return transaction(0);
    }

    private Command.RangeTransaction transaction(int level) {
        Supplier<RangeStep> step = () -> level < 2 && random.nextInt(8) == 0 ? transaction(level + 1) : operation();
        return new Command.RangeTransaction(
                upTo(
                        2,
                        () -> new RangeCondition(
                                range(),
                                random.nextInt(4) == 0
                                        ? new KeyComparison(KeyField.VALUE, ComparisonOperator.NOT_EQUAL, 0, value())
                                        : comparison())),
                upTo(3, step),
                upTo(2, step));
    }

    private RangeOperation operation() {
        return switch (random.nextInt(5)) {
            case 0 ->
                new RangeOperation.Read(
                        range(),
                        upTo(1, this::comparison),
                        KeyField.REVISION,
                        random.nextBoolean(),
                        random.nextInt(4),
                        random.nextBoolean());
            case 1 -> new RangeOperation.Delete(range(), random.nextBoolean(), random.nextBoolean());
            default ->
                new RangeOperation.Put(
                        key(),
                        value(),
                        random.nextInt(5) == 0 ? session() : 0,
                        random.nextInt(8) == 0,
                        random.nextInt(8) == 0,
                        random.nextBoolean());
        };
    }

    private KeyComparison comparison() {
        return new KeyComparison(
                KeyField.VERSION, ComparisonOperator.values()[random.nextInt(4)], random.nextInt(3), Bytes.EMPTY);
    }

    /** Returns one key, a prefix, or the possibly empty range between two keys. */
    public KeyRange range() {
        return switch (random.nextInt(3)) {
            case 0 -> KeyRange.only(key());
            case 1 -> new KeyRange(key(), key());
            default -> KeyRange.prefix(PREFIXES.get(random.nextInt(PREFIXES.size())));
        };
    }

    private <T> List<T> upTo(int count, Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(count + 1)).toList();
    }

    private Command consulCommand() {
        return switch (random.nextInt(15)) {
            case 0, 1 ->
                new Command.OpenSession(
                        0,
                        value(),
                        value(),
                        new SessionOptions(random.nextInt(3) > 0, random.nextInt(100_000_000), value(), value()));
            case 2 -> new Command.EndSession(session(), 0);
            case 3 ->
                new Command.Prune(
                        machine.keySpace().header().revision() - random.nextInt(20),
                        List.of(Tombstones.recordKey(key()), Tombstones.recordKey(key()), LockDelays.recordKey(key())));
            case 4 ->
                new Command.Write(
                        KeyNamespace.DATA,
                        List.of(),
                        List.of(new Mutation.Put(key(), value(), expiryPolicy(), random.nextLong())));
            default ->
                new Command.Transaction(
                        Stream.generate(this::step).limit(1 + random.nextInt(3)).toList());
        };
    }

    private TransactionStep step() {
        StepType type =
                random.nextInt(4) == 0 ? StepType.LOCK : StepType.values()[random.nextInt(StepType.values().length)];
        Bytes key = type.coversPrefix() ? PREFIXES.get(random.nextInt(PREFIXES.size())) : key();
        StoredValue present = machine.keySpace().get(KeyNamespace.DATA, key);
        return new TransactionStep(
                type,
                key,
                random.nextBoolean() ? value() : Bytes.EMPTY,
                random.nextInt(2),
                present == null ? 0 : present.revision(),
                session());
    }

    private Command expire() {
        List<Condition.RevisionIs> keys = new ArrayList<>();
        for (int i = random.nextInt(KEYS); i > 0; i--) {
            Bytes key = key();
            StoredValue present = machine.keySpace().get(KeyNamespace.DATA, key);
            keys.add(new Condition.RevisionIs(key, present == null ? 0 : present.revision()));
        }
        return new Command.Expire(keys);
    }

    /** Returns the ID of one of the two newest sessions. */
    private long session() {
        return sessions.get(Math.max(0, sessions.size() - 1 - random.nextInt(2)));
    }

    private ExpiryPolicy expiryPolicy() {
        return switch (random.nextInt(3)) {
            case 0 -> new ExpiryPolicy.Ttl(1 + random.nextInt(30));
            case 1 -> new ExpiryPolicy.Session(session());
            default -> null;
        };
    }

    private Command write() {
        KeyNamespace keyNamespace = random.nextInt(4) == 0 ? KeyNamespace.SYSTEM : KeyNamespace.DATA;
        List<Condition> conditions = new ArrayList<>();
        List<Mutation> mutations = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            conditions.add(
                    random.nextBoolean()
                            ? new Condition.Exists(key())
                            : new Condition.RevisionIs(key(), random.nextInt(3) * (long) random.nextInt(30)));
        }
        for (int i = random.nextInt(3); i >= 0; i--) {
            mutations.add(
                    random.nextInt(3) == 0
                            ? new Mutation.Delete(key())
                            : new Mutation.Put(
                                    key(), value(), keyNamespace == KeyNamespace.DATA ? expiryPolicy() : null));
        }
        return new Command.Write(keyNamespace, conditions, mutations);
    }

    private Bytes key() {
        return Bytes.utf8(random.nextInt(2) + "/" + random.nextInt(KEYS / 2));
    }

    private Bytes value() {
        byte[] value = new byte[random.nextInt(20)];
        random.nextBytes(value);
        return Bytes.wrap(value);
    }
}
