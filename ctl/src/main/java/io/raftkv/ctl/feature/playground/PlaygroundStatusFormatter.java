package io.raftkv.ctl.feature.playground;

import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import java.io.IOException;
import java.util.List;

/** Builds the command result that lists a playground's nodes. */
final class PlaygroundStatusFormatter {
    private PlaygroundStatusFormatter() {}

    private record Data(
            String name,
            String directory,
            List<PlaygroundNodeStatus> nodes,
            PlaygroundConsulAccess consul,
            PlaygroundEtcdAccess etcd) {}

    static CommandReport of(Playground playground) throws IOException {
        return of(playground, null, null);
    }

    /** Appends the client settings that are not {@code null}. */
    static CommandReport of(Playground playground, PlaygroundConsulAccess consul, PlaygroundEtcdAccess etcd)
            throws IOException {
        List<PlaygroundNodeStatus> views = playground.nodeStatuses();
        Table table = Table.of(
                Column.left("NODE"),
                Column.left("STATE"),
                Column.left("URL"),
                Column.right("PID"),
                Column.left("DATA").wide(),
                Column.left("LOG").wide());
        for (PlaygroundNodeStatus view : views) {
            table.row(
                    view.id(),
                    Cell.of(view.state().word(), styleOf(view.state())),
                    view.url(),
                    view.pid(),
                    view.dataDir(),
                    view.log());
        }
        CommandReport report = CommandReport.of(
                        "Playground",
                        new Data(playground.name(), playground.directory().toString(), views, consul, etcd))
                .table(table)
                .names(views.stream().map(PlaygroundNodeStatus::id).toList());
        if (consul != null) {
            consul.addTo(report);
        }
        if (etcd != null) {
            etcd.addTo(report);
        }
        return report;
    }

    private static TextStyle styleOf(PlaygroundNodeState state) {
        return switch (state) {
            case RUNNING -> TextStyle.GOOD;
            case PAUSED -> TextStyle.WARNING;
            case DOWN -> TextStyle.BAD;
        };
    }
}
