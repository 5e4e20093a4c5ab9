package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.BearerTokenParser;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.LoginService;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl login}, which stores a token in the current context. */
@Command(
        name = "login",
        description = {
            "Store a token in the current context for later commands to use.",
            "The token is read from --token-file, standard input or a hidden prompt. The values of"
                    + " --ca, --cert and --key are stored with it.",
            "With --host, you need root access to a node's host instead of a token. You receive an admin token that"
                    + " is valid for 30 days. This works even if all other tokens are lost."
        },
        footer = {"raftkvctl login --token-file alice.token --ca ca.pem", "raftkvctl login --host node1"})
public final class LoginCommand extends CtlCommand {
    private static final int TOKEN_BYTES_MAX = 8192;

    @Option(
            names = "--host",
            paramLabel = "NODE",
            description = "Obtain an admin token from this node's host over SSH.")
    private String node;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        LoginService login = invocation.login();
        WhoAmIResponse identity =
                node == null ? login.withToken(readToken(invocation)) : login.viaHost(invocation.node(node));
        CommandReport report = WhoAmICommand.report(invocation, identity);
        invocation.print(
                identity.isAnybody()
                        ? report.line("nothing was stored")
                        : report.line("the token is stored in ", login.file()));
        return ExitCode.OK;
    }

    private static String readToken(Invocation invocation) throws IOException {
        Optional<Path> file = invocation.globalOptions().explicitTokenFile();
        if (file.isPresent()) {
            return GlobalOptions.readToken(file.get());
        }
        String text;
        if (!invocation.output().console().inTerminal()) {
            text = new String(invocation.output().console().in().readNBytes(TOKEN_BYTES_MAX), StandardCharsets.UTF_8);
        } else if (invocation.canPrompt() && System.console() != null) {
            char[] typed = System.console()
                    .readPassword("Token for %s: ", invocation.context().name());
            text = typed == null ? "" : new String(typed);
        } else {
            text = "";
        }
        if (text.isBlank()) {
            throw CtlException.usage("no token was given", "--token-file FILE, or --host NODE");
        }
        return BearerTokenParser.parse(text, "your input");
    }
}
