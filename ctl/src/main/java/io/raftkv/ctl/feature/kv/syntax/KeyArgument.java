package io.raftkv.ctl.feature.kv.syntax;

import io.raftkv.ctl.base.output.CtlException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The KEY argument of a command. Keys are byte strings, although most are text. */
public final class KeyArgument {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key. If it begins with '-', put '--' before it.")
    private String key;

    @Option(names = "--key-base64", description = "Decode KEY from base64, for binary keys.")
    private boolean base64;

    public String text() {
        return key;
    }

    public byte[] bytes() {
        return decode(key, base64);
    }

    /** Decodes another key of the same command. */
    public byte[] decode(String other) {
        return decode(other, base64);
    }

    public static byte[] decode(String key, boolean base64) {
        if (key.isEmpty()) {
            throw CtlException.usage("the key is empty");
        }
        try {
            return base64 ? Base64.getDecoder().decode(key) : key.getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw CtlException.usage("the key is not base64: " + e.getMessage(), e);
        }
    }

    /** Refuses a prefix that would select every key, or its siblings' keys. */
    public static void requireDelimitedPrefix(String prefix) {
        if (!prefix.matches("(?s).*[/:._-]")) {
            throw CtlException.usage(
                    prefix.isEmpty()
                            ? "the prefix is missing or empty, which would select every key"
                            : "the prefix '" + prefix + "' also matches siblings such as '" + prefix + "2/'",
                    "specify a prefix that ends with / or another separator (: . _ -)");
        }
    }
}
