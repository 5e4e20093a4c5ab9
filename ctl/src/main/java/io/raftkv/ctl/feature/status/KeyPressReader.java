package io.raftkv.ctl.feature.status;

import io.raftkv.ctl.base.output.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Single keys from a terminal, without Enter. The terminal is as it was afterwards, also after Ctrl-C. */
final class KeyPressReader implements AutoCloseable {
    private static final int NONE = -1;

    private final Console console;
    private final String savedSettings;
    private final Thread shutdownHook = new Thread(this::restore, "terminal as it was");

    private KeyPressReader(Console console, String savedSettings) {
        this.console = console;
        this.savedSettings = savedSettings;
    }

    /** Where nobody sits at a terminal, no key is ever pressed. */
    static KeyPressReader of(Console console) {
        String savedSettings = console.inTerminal() ? stty("-g") : "";
        KeyPressReader keys = new KeyPressReader(console, savedSettings);
        if (!savedSettings.isEmpty()) {
            stty("-icanon -echo");
            Runtime.getRuntime().addShutdownHook(keys.shutdownHook);
        }
        return keys;
    }

    /** @return the key that was pressed since the last call, in small letters; -1 for none */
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
