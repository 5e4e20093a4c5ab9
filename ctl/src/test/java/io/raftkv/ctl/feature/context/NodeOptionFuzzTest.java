package io.raftkv.ctl.feature.context;

import io.raftkv.campaign.Fuzzer;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("seeded")
final class NodeOptionFuzzTest {
    @Test
    void shouldParseOrRejectNodeOptions() throws Exception {
        Fuzzer.of("--node", 2000, "id=node1,http=http://node1:8080,ssh=ops@node1,service=kv,data_dir=/srv/kv,sudo=true")
                .runText(CtlException.class, text -> NodeOptionParser.parse(text, id -> Optional.empty()));
    }
}
