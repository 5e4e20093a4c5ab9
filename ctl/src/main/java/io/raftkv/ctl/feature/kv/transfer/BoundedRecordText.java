package io.raftkv.ctl.feature.kv.transfer;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.keys.KeyWrite;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;

/** The text of an import file, which fails if one record would not fit in memory. */
final class BoundedRecordText extends BufferedReader {
    static final int FIELDS_MAX = 20_000;
    /** Jackson limits a string to 20 million characters, each of which takes two bytes. */
    private static final int LENGTH_MAX = Math.min(20_000_000, KeyWrite.VALUE_BYTES_MAX / 2);

    private long recordLength;

    BoundedRecordText(Reader text) {
        super(text, 1 << 16);
    }

    void startRecord() {
        recordLength = 0;
    }

    @Override
    public int read() throws IOException {
        require(++recordLength <= LENGTH_MAX);
        return super.read();
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        require(recordLength <= LENGTH_MAX);
        int count = super.read(target, offset, length);
        recordLength += Math.max(count, 0);
        return count;
    }

    /** Reports a limit in the same way as Jackson's parsers. */
    static void require(boolean withinLimit) throws StreamConstraintsException {
        if (!withinLimit) {
            throw new StreamConstraintsException("the record is too large");
        }
    }

    static CtlException tooLarge(String origin, StreamConstraintsException cause) {
        return new CtlException(
                ExitCode.USAGE,
                origin + ": the record is too large or too deeply nested; a record is limited to " + LENGTH_MAX
                        + " characters and " + FIELDS_MAX + " fields",
                "check for an unclosed quotation mark, or write a larger value with raftkvctl kv put KEY --file FILE",
                cause);
    }
}
