package io.raftkv.ctl.feature.kv;

import io.raftkv.api.kv.KeyFlags;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.feature.kv.syntax.ExpiryFormat;
import java.util.ArrayList;
import java.util.List;

/** Builds a table of keys. The columns for expiry and flags appear only if a key needs them. */
final class KeyTable {
    private record Row(String key, long revision, Object size, String expiry, String flags) {}

    private final List<Row> rows = new ArrayList<>();

    KeyTable add(String key, long revision, Object size, KeyTtl life, long flags) {
        rows.add(new Row(key, revision, size, ExpiryFormat.of(life), KeyFlags.format(flags)));
        return this;
    }

    Table build(Column revision, Column size) {
        boolean anyExpiry = rows.stream().anyMatch(row -> row.expiry() != null);
        boolean anyFlags = rows.stream().anyMatch(row -> row.flags() != null);
        List<Column> columns = new ArrayList<>(List.of(Column.left("KEY"), revision, size));
        if (anyExpiry) {
            columns.add(Column.left(ExpiryFormat.HEADING));
        }
        if (anyFlags) {
            columns.add(Column.left("FLAGS"));
        }
        Table table = Table.of(columns.toArray(Column[]::new));
        for (Row row : rows) {
            List<Object> cells = new ArrayList<>(List.of(row.key(), row.revision(), row.size()));
            if (anyExpiry) {
                cells.add(row.expiry());
            }
            if (anyFlags) {
                cells.add(row.flags());
            }
            table.row(cells.toArray());
        }
        return table;
    }
}
