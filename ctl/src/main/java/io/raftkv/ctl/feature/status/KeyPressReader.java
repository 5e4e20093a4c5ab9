package io.raftkv.ctl.feature.status;

import io.raftkv.ctl.base.output.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Reads single key presses from a terminal without waiting for Enter. The terminal's settings are restored afterward,
 * even after Ctrl-C.
 */
final class KeyPressReader implements AutoCloseable {
    private static final int NONE = -1;

    private final Console console;
    private final String savedSettings;
    private final Thread shutdownHook = new Thread(this::restore, "terminal as it was");

    private KeyPressReader(Console console, String savedSettings) {
        this.console = console;
        this.savedSettings = savedSettings;
    }

    /** Creates a reader. If the input is not a terminal, the reader never returns a key. */
    static KeyPressReader of(Console console) {
        String savedSettings = console.inTerminal() ? stty("-g") : "";
        KeyPressReader keys = new KeyPressReader(console, savedSettings);
        if (!savedSettings.isEmpty()) {
            stty("-icanon -echo");
            Runtime.getRuntime().addShutdownHook(keys.shutdownHook);
        }
        return keys;
    }

    /** Returns the key pressed since the last call, in lowercase, or -1 if there is none. */
    int next() {
        try {
            return !console.inTerminal() || console.in().available() == 0
                    ? NONE
                    : Character.toLowerCase(console.in().read());
        } catch (IOException terminalGone) {
            return 'q';
        }
    }

    private void restore() {
        stty(savedSettings);
    }

    private static String stty(String setting) {
        try {
            Process stty = new ProcessBuilder("sh", "-c", "stty " + setting + " </dev/tty 2>/dev/null").start();
            String output = new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            return stty.waitFor() == 0 ? output : "";
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    @Override
    public void close() {
        if (!savedSettings.isEmpty()) {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
            restore();
        }
    }
}
