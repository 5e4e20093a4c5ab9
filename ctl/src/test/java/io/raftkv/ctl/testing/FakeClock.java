package io.raftkv.ctl.testing;

import java.util.Map;

/** Shifts the wall clock of another process with libfaketime. */
public final class FakeClock {
    private FakeClock() {}

    /** Returns the process's environment variables for an offset such as {@code +30d}. */
    public static Map<String, String> environment(String offset) {
        // The dynamic linker expands $LIB. The faketime command would fork, and hide the process ID.
        return Map.of(
                "LD_PRELOAD",
                offset.equals("+0d") ? "" : "/usr/$LIB/faketime/libfaketime.so.1",
                "FAKETIME",
                offset,
                "FAKETIME_DONT_FAKE_MONOTONIC",
                "1",
                "FAKETIME_FORCE_MONOTONIC_FIX",
                "0");
    }
}
