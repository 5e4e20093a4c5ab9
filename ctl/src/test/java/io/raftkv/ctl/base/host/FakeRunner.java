package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A command runner that records each command and returns a preset result. */
final class FakeRunner implements CommandRunner {
    private final List<HostCommand> commands = new ArrayList<>();
    private int exitStatus;
    private String output = "";
    private String errors = "";

    FakeRunner returns(int status, String out, String err) {
        exitStatus = status;
        output = out;
        errors = err;
        return this;
    }

    HostCommand firstCommand() {
        return commands.get(0);
    }

    @Override
    public CommandExit run(HostCommand command, OutputStream out) {
        commands.add(command);
        try {
            out.write(output.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new CommandExit(exitStatus, errors);
    }
}
