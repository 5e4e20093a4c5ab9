package io.raftkv.ctl.feature.backup.options;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.util.Check;
import java.util.List;
import picocli.CommandLine.Option;

/** The {@code --rate} option, which limits how fast data is read from a node to protect shared networks and disks. */
public final class RateLimitOption {
    private static final long KIBIBYTE = 1024;
    /** The highest rate that an agent accepts. */
    private static final long KIBIBYTES_MAX = 99_999_999;

    @Option(
            names = "--rate",
            paramLabel = "SIZE",
            description =
                    "Limit the read rate to SIZE per second, e.g. 20MiB. Client requests always" + " have priority.")
    private String rate;

    public boolean isGiven() {
        return rate != null;
    }

    /** Returns the rate limit, or 0 for no limit. */
    public int kibibytesPerSecond() {
        if (rate == null) {
            return 0;
        }
        long kibibytes;
        try {
            Check.argument(!rate.strip().matches(".*[KMG]b/s"), "'%s' is in bits; specify bytes, such as 20MB/s", rate);
            kibibytes = HumanSize.parse(rate.strip().replaceFirst("(?i)/s$", "")) / KIBIBYTE;
        } catch (IllegalArgumentException e) {
            throw CtlException.usage("--rate: " + e.getMessage(), e);
        }
        if (kibibytes < 1 || kibibytes > KIBIBYTES_MAX) {
            throw CtlException.usage("--rate: " + rate + " is not between 1KiB and 95GiB per second");
        }
        return (int) kibibytes;
    }

    /** Returns the command-line arguments that reproduce this option. */
    public List<String> arguments() {
        kibibytesPerSecond();
        return rate == null ? List.of() : List.of("--rate", rate);
    }
}
