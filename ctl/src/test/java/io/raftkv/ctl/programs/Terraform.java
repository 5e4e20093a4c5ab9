package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;

/** Runs Terraform or OpenTofu on one built-in resource, so that no provider is downloaded. */
final class Terraform {
    static final Guide GUIDE = Guide.forProgram("terraform");

    private static final String RESOURCE = """
            resource "terraform_data" "value" {
              triggers_replace = sensitive(file("value.txt"))
            }
            """;

    private final ProgramHost host;
    private final String binary;
    private final Map<String, String> environment =
            new HashMap<>(Map.of("TF_CLI_ARGS", "-no-color", "AWS_EC2_METADATA_DISABLED", "true"));

    Terraform(ProgramHost host, String binary, ConsulEndpoint endpoint) throws Exception {
        this.host = host;
        this.binary = binary;
        configure(endpoint);
    }

    void configure(ConsulEndpoint backend) throws Exception {
        environment.put("CONSUL_HTTP_TOKEN", backend.token());
        host.write(
                "main.tf",
                GUIDE.block(
                                "hcl",
                                Map.of(ConsulEndpoint.EXAMPLE_ADDRESS, backend.address(), "terraform/app", statePath()))
                        + RESOURCE);
        start("init", "-reconfigure").succeed();
    }

    /** Removes the backend's address, and connects like the {@code consul} command, but with Terraform's token. */
    void connectLike(ConsulCli consul) throws Exception {
        consul.environment().forEach(environment::putIfAbsent);
        host.write("main.tf", Files.readString(host.path("main.tf")).replaceFirst("address = .*", ""));
        start("init", "-reconfigure").succeed();
    }

    String statePath() {
        return "terraform/" + binary;
    }

    void apply(String value) throws Exception {
        startApply(value).input("yes\n").succeed();
    }

    /** Starts a run that holds the state lock while it waits for confirmation. */
    RunningProgram startApply(String value) throws Exception {
        host.write("value.txt", value);
        RunningProgram apply = start("apply");
        apply.awaitOutput("Enter a value");
        return apply;
    }

    /** Requires that a plan for the value shows no changes. */
    void assertApplied(String value) throws Exception {
        host.write("value.txt", value);
        assertThat(start("plan", "-detailed-exitcode").succeed()).contains("No changes.");
    }

    RunningProgram start(String... arguments) throws IOException {
        return host.start(environment, InstalledPrograms.command(binary), arguments);
    }
}
