package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.raftkv.raft.EngineOptions;
import io.raftkv.raft.PeerAddress;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** What the engine asks us for: storages for log and term, what we know of its voters, and how to call them. */
final class RaftkvServiceFactory extends DefaultJRaftServiceFactory {
    private final JraftLogStorage log;
    private final JraftTermStorage term;
    private final ToLongFunction<PeerAddress> reached;
    private final Optional<PeerTls> tls;

    RaftkvServiceFactory(
            JraftLogStorage log, JraftTermStorage term, ToLongFunction<PeerAddress> reached, Optional<PeerTls> tls) {
        this.log = log;
        this.term = term;
        this.reached = reached;
        this.tls = tls;
    }

    Optional<PeerTls> tls() {
        return tls;
    }

    /** See {@link EngineOptions}. */
    long knownMatchIndex(PeerId voter) {
        return reached.applyAsLong(PeerConverter.fromEngine(voter));
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        return log;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        return term;
    }
}
