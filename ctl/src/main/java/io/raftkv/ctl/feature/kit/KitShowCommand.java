package io.raftkv.ctl.feature.kit;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.PassphraseOption;
import io.raftkv.ctl.service.kit.KitFile;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl kit show}. */
@Command(
        name = "show",
        description = {
            "Verify a recovery kit and list its contents, without secrets.",
            "Exits with code 17 if the passphrase is wrong, or 11 if the kit is corrupt."
        },
        footer = {"raftkvctl kit show prod.kit"})
final class KitShowCommand extends CtlCommand {
    @Parameters(paramLabel = "FILE", description = "The recovery kit.")
    private Path file;

    @Mixin
    private PassphraseOption passphrase;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        invocation.print(KitSummary.report(file, new KitFile(file).read(() -> passphrase.read(invocation))));
        return ExitCode.OK;
    }
}
