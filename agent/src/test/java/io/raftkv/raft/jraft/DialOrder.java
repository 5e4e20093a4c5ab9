package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import java.util.List;

/** Computes the order in which a candidate connects to the voters, which depends on their addresses' hashes. */
public final class DialOrder {
    private DialOrder() {}

    public static List<String> of(List<String> addresses) {
        Configuration voters =
                new Configuration(addresses.stream().map(PeerId::parsePeer).toList());
        return new ConfigurationEntry(new LogId(), voters, new Configuration())
                .listPeers().stream().map(PeerId::toString).toList();
    }
}
