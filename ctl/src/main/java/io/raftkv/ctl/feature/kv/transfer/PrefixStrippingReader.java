package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.feature.kv.syntax.ExpiryFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Removes a prefix from the keys of an import file. Keys without the prefix are left unchanged. */
final class PrefixStrippingReader implements ImportRecordReader {
    private final ImportRecordReader records;
    private final ImportFileOptions options;
    private final Bytes prefix;
    private long withoutPrefix;

    PrefixStrippingReader(ImportRecordReader records, ImportFileOptions options) {
        this.records = records;
        this.options = options;
        this.prefix = Bytes.utf8(options.stripPrefix());
    }

    @Override
    public TransferRecord next() throws IOException {
        for (TransferRecord next = records.next(); next != null; next = records.next()) {
            byte[] key = next.key();
            if (!Bytes.wrap(key).startsWith(prefix)) {
                withoutPrefix++;
                return next;
            }
            if (key.length > prefix.length()) {
                return next.withKey(Arrays.copyOfRange(key, prefix.length(), key.length));
            }
            if (next.value().length > 0) { // a Consul folder key has no value
                options.refuseUnlessAccepted(
                        Hazard.INCOMPLETE,
                        next.origin() + ": the key has a value, but --strip-prefix leaves its name empty",
                        "strip a shorter prefix");
            }
        }
        return null;
    }

    @Override
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(records.warnings());
        if (withoutPrefix > 0) {
            warnings.add(ExpiryFormat.keys(withoutPrefix, "does", "do") + " not begin with '" + prefix.toUtf8()
                    + "' and will be imported unchanged");
        }
        return warnings;
    }
}
