package io.raftkv.it.edge;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;

/**
 * Runs every test that uses {@link SharedAgents}. Maven distributes top-level classes among several JVMs, so nesting them here
 * is what lets them share one cluster.
 */
final class SharedClusterIT {
    @AfterAll
    static void stopAgents() {
        SharedAgents.stop();
    }

    @Nested
    final class OddKeys extends KeyEncodingContract {}

    @Nested
    final class Conditions extends ConditionsContract {}

    @Nested
    final class Batches extends BatchesContract {}

    @Nested
    final class BatchInput extends BatchInputContract {}

    @Nested
    final class Listings extends ListingsContract {}

    @Nested
    final class Head extends HeadContract {}

    @Nested
    final class Refusals extends ErrorResponsesContract {}

    @Nested
    final class TruncatedBodies extends TruncatedBodiesContract {}

    @Nested
    final class LargeBodies extends LargeBodiesContract {}

    @Nested
    final class RaftPort extends RaftPortContract {}
}
