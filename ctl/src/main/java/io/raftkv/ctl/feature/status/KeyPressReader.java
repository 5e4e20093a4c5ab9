package io.raftkv.ctl.feature.status;

import io.raftkv.ctl.base.output.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Single keys from a terminal, without Enter. The terminal is as it was afterwards, also after Ctrl-C. */
final class KeyPressReader implements AutoCloseable {
    private static final int NONE = -1;

    private final Console console;
    private final String before;
    private final Thread atExit = new Thread(this::restore, "terminal as it was");

    private KeyPressReader(Console console, String before) {
        this.console = console;
        this.before = before;
    }

    /** Where nobody sits at a terminal, no key is ever pressed. */
    static KeyPressReader of(Console console) {
        String before = console.inTerminal() ? stty("-g") : "";
        KeyPressReader keys = new KeyPressReader(console, before);
        if (!before.isEmpty()) {
            stty("-icanon -echo");
            Runtime.getRuntime().addShutdownHook(keys.atExit);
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
        stty(before);
    }

    private static String stty(String setting) {
        try {
            Process stty = new ProcessBuilder("sh", "-c", "stty " + setting + " </dev/tty 2>/dev/null").start();
            String answer = new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            return stty.waitFor() == 0 ? answer : "";
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    @Override
    public void close() {
        if (!before.isEmpty()) {
            Runtime.getRuntime().removeShutdownHook(atExit);
            restore();
        }
    }
}
