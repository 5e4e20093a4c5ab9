package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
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
    private ConsulEndpoint endpoint;

    Terraform(ProgramHost host, String binary, ConsulEndpoint endpoint) throws Exception {
        this.host = host;
        this.binary = binary;
        configure(endpoint);
    }

    void configure(ConsulEndpoint backend) throws Exception {
        endpoint = backend;
        host.write(
                "main.tf",
                GUIDE.block(
                                "hcl",
                                Map.of(ConsulEndpoint.EXAMPLE_ADDRESS, backend.address(), "terraform/app", statePath()))
                        + RESOURCE);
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
        return host.start(
                Map.of(
                        "CONSUL_HTTP_TOKEN",
                        endpoint.token(),
                        "TF_CLI_ARGS",
                        "-no-color",
                        "AWS_EC2_METADATA_DISABLED",
                        "true"),
                InstalledPrograms.command(binary),
                arguments);
    }
}
