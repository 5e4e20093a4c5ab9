package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.service.config.ConfigEdit;
import java.util.List;

/**
 * What a new machine gets.
 *
 * @param mark of the program, which was brought there
 * @param version of it, or the name of its package
 * @param before mark of the program that was there; {@code null} for none
 * @param source member whose configuration it gets; {@code null} for the one that the package brings
 * @param file where that stands
 * @param edits what is different in it
 */
record AgentInstallSpec(
        String mark, String version, String before, String source, String file, List<ConfigEdit> edits) {
    AgentInstallSpec {
        edits = List.copyOf(edits);
    }
}
