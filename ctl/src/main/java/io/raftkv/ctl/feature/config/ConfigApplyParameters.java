package io.raftkv.ctl.feature.config;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.rolling.NodeFile;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RolloutParameters;
import java.util.List;
import java.util.stream.Collectors;

/** The parameters of {@code config apply}, as stored in the journal. */
record ConfigApplyParameters(
        @JsonProperty("nodes") RollingUpdatePlan rolling, List<ConfigEdit> edits, List<NodeFile> files)
        implements RolloutParameters {
    ConfigApplyParameters {
        edits = List.copyOf(edits);
        files = List.copyOf(files);
    }

    String describe() {
        return edits.stream().map(ConfigEdit::describe).collect(Collectors.joining(", "));
    }
}
