package io.raftkv.raft.jraft;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.util.List;

/**
 * The numbers that RaftKV adds to the engine's messages. They are sent as unknown protobuf fields, which the engine
 * ignores. The field numbers are far above the engine's.
 */
enum ExtensionField {
    /** In a vote request. See {@link VoterMatchIndexField}. */
    VOTER_MATCH_INDEX(1_000),

    /** In a ReadIndex request. See {@link ReadIndexProcessor}. */
    READER_TERM(1_001),

    /** In a response to entries, 1 if the follower has watchers. See {@link CommitNotifier}. */
    HAS_WATCHERS(1_002),

    /** In a successful response to entries or a probe, 1 if the acknowledged index is not on the follower's disk yet. */
    NOT_FSYNCED(1_003);

    private final int number;

    ExtensionField(int number) {
        this.number = number;
    }

    UnknownFieldSet of(long value) {
        return UnknownFieldSet.newBuilder()
                .addField(number, Field.newBuilder().addVarint(value).build())
                .build();
    }

    /** Returns a copy of the message in which this field is 1. */
    Message setIn(Message message) {
        return message.toBuilder().mergeUnknownFields(of(1)).build();
    }

    /** Returns this field's value, or 0 if the sender did not set it. */
    long read(Message message) {
        List<Long> values = message.getUnknownFields().getField(number).getVarintList();
        return values.isEmpty() ? 0 : values.get(0);
    }
}
