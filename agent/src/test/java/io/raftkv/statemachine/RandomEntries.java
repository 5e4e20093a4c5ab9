package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Logs at random, over so few keys that writes meet each other all the time. */
public final class RandomEntries {
    private static final int KEYS = 6;

    private final Random random;
    /** Follows the log, to learn which sessions and revisions there are. */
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
        return switch (random.nextInt(25)) {
            case 0 -> new Command.OpenEpoch(1 + random.nextInt(3));
            case 1, 2 -> new Command.OpenSession(1000, value(), value());
            case 3 -> new Command.EndSession(session(), random.nextBoolean() ? 0 : term - random.nextInt(2));
            case 4, 5 -> expire();
            default -> write();
        };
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

    /** One of the latest. */
    private long session() {
        return sessions.get(Math.max(0, sessions.size() - 1 - random.nextInt(2)));
    }

    private ExpiryPolicy lifetime() {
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
                            : new Mutation.Put(key(), value(), keyNamespace == KeyNamespace.DATA ? lifetime() : null));
        }
        return new Command.Write(keyNamespace, conditions, mutations);
    }

    private Bytes key() {
        return Bytes.utf8("key-" + random.nextInt(KEYS));
    }

    private Bytes value() {
        byte[] value = new byte[random.nextInt(20)];
        random.nextBytes(value);
        return Bytes.wrap(value);
    }
}
