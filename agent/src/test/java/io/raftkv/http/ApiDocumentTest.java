package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.http.endpoint.AllRoutes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the API documentation lists exactly the routes and error codes that exist. */
final class ApiDocumentTest {
    private static final Path DOCUMENT = Path.of("docs/api.md");
    private static final Path CONSUL_DOCUMENT = Path.of("docs/consul-api.md");

    @Test
    void shouldListExactlyTheExistingRoutes() throws IOException {
        List<String> expected = AllRoutes.list().stream()
                .map(route -> String.join(
                        " | ",
                        route.method(),
                        route.template(),
                        (route.role() == Role.BACKUP ? "admin, " : "")
                                + route.role().label()
                                + (route.audience() == Route.Audience.MEMBERS_TOO ? ", member" : ""),
                        route.parameters().isEmpty() ? "-" : String.join(", ", route.parameters())))
                .toList();
        assertThat(Stream.concat(rows(DOCUMENT, "## Routes").stream(), rows(CONSUL_DOCUMENT, "## Routes").stream()))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void shouldDescribeExactlyTheExistingRoutesTogetherWithOpenApi() throws IOException {
        Stream<String> headings =
                lines().stream().filter(line -> line.matches("### [A-Z]+ /.*")).map(line -> line.substring(4));
        Stream<String> operations = new OpenApiDocument().operations().keySet().stream();
        assertThat(Stream.concat(headings, operations).distinct())
                .containsExactlyInAnyOrderElementsOf(AllRoutes.list().stream()
                        .map(route -> route.method() + " " + route.template())
                        .toList());
    }

    @Test
    void shouldListExactlyTheExistingErrorCodes() throws IOException {
        List<String> listed = rows(DOCUMENT, "## Errors").stream()
                .map(row -> row.substring(0, row.lastIndexOf(" | ")))
                .toList();
        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(ErrorCode.values())
                        .map(code -> code.name() + " | " + code.httpStatus() + " | "
                                + code.effect().name().toLowerCase(Locale.ROOT))
                        .toList());
    }

    @Test
    void shouldContainValidJsonExamples() throws IOException {
        List<String> examples = new ArrayList<>();
        StringBuilder example = null;
        for (String line : lines()) {
            if (line.equals("```json")) {
                example = new StringBuilder();
            } else if (line.equals("```") && example != null) {
                examples.add(example.toString());
                example = null;
            } else if (example != null) {
                example.append(line);
            }
        }
        assertThat(examples).isNotEmpty();
        for (String text : examples) {
            assertThat(Json.mapper().readTree(text).isObject()).as(text).isTrue();
        }
    }

    /** Returns the rows of the first table below a heading, with the cells joined by {@code " | "}. */
    private static List<String> rows(Path document, String heading) throws IOException {
        List<String> lines = Files.readAllLines(document);
        return lines.subList(lines.indexOf(heading), lines.size()).stream()
                .dropWhile(line -> !line.startsWith("|---"))
                .skip(1)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Arrays.stream(line.substring(1, line.length() - 1).split("\\|"))
                        .map(String::trim)
                        .collect(Collectors.joining(" | ")))
                .toList();
    }

    private static List<String> lines() throws IOException {
        return Files.readAllLines(DOCUMENT);
    }
}
