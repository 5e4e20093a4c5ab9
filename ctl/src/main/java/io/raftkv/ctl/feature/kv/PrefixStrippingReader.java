package io.raftkv.ctl.feature.kv;

import io.raftkv.command.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Removes a prefix from the keys of an import file. Keys without the prefix are left unchanged. */
final class PrefixStrippingReader implements ImportRecordReader {
    private final ImportRecordReader records;
    private final Bytes prefix;
    private long withoutPrefix;
    private boolean skippedPrefixKey;

    PrefixStrippingReader(ImportRecordReader records, String prefix) {
        this.records = records;
        this.prefix = Bytes.utf8(prefix);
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
            skippedPrefixKey = true; // usually a Consul folder key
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
        if (skippedPrefixKey) {
            warnings.add("the key '" + prefix.toUtf8() + "' is skipped, because --strip-prefix leaves its name empty");
        }
        return warnings;
    }
}
