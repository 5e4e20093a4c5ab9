package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import io.raftkv.command.CommandCodec;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.util.InvariantViolation;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.nio.ByteBuffer;

/** Converts between JRaft log entries and WAL entries. */
final class LogEntryConverter {
    private static final byte[] EMPTY = new byte[0];

    private LogEntryConverter() {}

    static WalEntry toWal(LogEntry entry) {
        long term = entry.getId().getTerm();
        long index = entry.getId().getIndex();
        switch (entry.getType()) {
            case ENTRY_TYPE_DATA:
                byte[] payload = array(entry.getData());
                return new WalEntry(term, index, WalEntryType.DATA, CommandCodec.stampMillis(payload), payload);
            case ENTRY_TYPE_CONFIGURATION:
                return new WalEntry(
                        term,
                        index,
                        WalEntryType.CONFIGURATION,
                        0,
                        configuration(entry).encode());
            case ENTRY_TYPE_NO_OP:
                return new WalEntry(term, index, WalEntryType.NO_OP, 0, EMPTY);
            default:
                throw new InvariantViolation("the engine wrote an entry of type " + entry.getType());
        }
    }

    static LogEntry toEngine(WalEntry entry) {
        return switch (entry.type()) {
            case DATA -> {
                LogEntry data = new LogEntry(EntryType.ENTRY_TYPE_DATA);
                data.setId(new LogId(entry.index(), entry.term()));
                data.setData(ByteBuffer.wrap(entry.payload()));
                yield data;
            }
            case CONFIGURATION ->
                configurationEntry(entry.term(), entry.index(), GroupConfiguration.decode(entry.payload()));
            case NO_OP -> {
                LogEntry noOp = new LogEntry(EntryType.ENTRY_TYPE_NO_OP);
                noOp.setId(new LogId(entry.index(), entry.term()));
                yield noOp;
            }
        };
    }

    static LogEntry configurationEntry(long term, long index, GroupConfiguration configuration) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
        entry.setId(new LogId(index, term));
        entry.setPeers(PeerConverter.toEngine(configuration.voters()));
        entry.setLearners(PeerConverter.toEngine(configuration.nonvoters()));
        if (!configuration.oldVoters().isEmpty()) {
            entry.setOldPeers(PeerConverter.toEngine(configuration.oldVoters()));
            entry.setOldLearners(PeerConverter.toEngine(configuration.oldNonvoters()));
        }
        return entry;
    }

    static GroupConfiguration configuration(LogEntry entry) {
        return new GroupConfiguration(
                PeerConverter.fromEngine(entry.getPeers()),
                PeerConverter.fromEngine(entry.getLearners()),
                PeerConverter.fromEngine(entry.getOldPeers()),
                PeerConverter.fromEngine(entry.getOldLearners()));
    }

    /** Returns a buffer's bytes, without copying if the buffer spans its entire backing array. */
    static byte[] array(ByteBuffer buffer) {
        if (buffer.hasArray() && buffer.arrayOffset() == 0 && buffer.remaining() == buffer.array().length) {
            return buffer.array();
        }
        byte[] copy = new byte[buffer.remaining()];
        buffer.duplicate().get(copy);
        return copy;
    }
}
