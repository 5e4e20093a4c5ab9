package io.raftkv.ctl.feature.doctor;

import io.raftkv.ctl.feature.doctor.ModelNode.Condition;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Also starts from different faults on all three nodes, which takes several times as long. */
@Tag("release-processes")
final class ExhaustiveAdviceModelTest extends AdviceModelTest {
    @Override
    boolean startsFrom(List<Condition> conditions) {
        return true;
    }
}
