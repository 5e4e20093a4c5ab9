package io.raftkv.ctl.feature.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.usage.ClientUsage;
import io.raftkv.api.usage.PrefixUsage;
import io.raftkv.api.usage.UsageResponse;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.remedy.ActionKind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DiskUsageEvidenceTest {
    private static final long MIB = 1 << 20;
    private static final DoctorFinding DISK =
            DoctorFinding.warning(FindingCode.DISK, "node1", "90% used", null, ActionKind.FREE_SPACE.run("du"));

    @Test
    void shouldAddUpTheWritesThatATokenSentToDifferentNodes() {
        ClientUsage spread = new ClientUsage("spread", null, 20 * MIB);
        UsageResponse first = new UsageResponse(
                List.of(), List.of(new ClientUsage(null, "192.0.2.1", 30 * MIB), spread), 60_000, List.of());
        UsageResponse second = new UsageResponse(List.of(), List.of(spread), 60_000, List.of());

        assertThat(DiskUsageEvidence.addTo(DISK, 0, Map.of("node1", first, "node2", second))
                        .evidence())
                .endsWith("token spread (40.0MiB), address 192.0.2.1 (30.0MiB)");
    }

    /** Deleting a prefix is advised only if it has at least a tenth of the used space, which is 1000 MiB here. */
    @Test
    void shouldNotAdviseDeletingKeysIfOtherFilesFillTheDisk() {
        assertThat(remedy("apps/", 99)).isEqualTo("du");
        assertThat(remedy("apps/", 101)).contains("kv delete --prefix apps/ ");
    }

    @Test
    void shouldNotPrintAnEncodedPrefixAsAnArgument() {
        assertThat(remedy("my%20apps/", 500)).contains("kv delete --prefix PREFIX ");
    }

    private static String remedy(String prefix, long mebibytes) {
        UsageResponse usage =
                new UsageResponse(List.of(), List.of(), 0, List.of(new PrefixUsage(prefix, mebibytes * MIB)));
        return DiskUsageEvidence.addTo(DISK, 1000.0 * MIB, Map.of("node1", usage))
                .remedy();
    }
}
