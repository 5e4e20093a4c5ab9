package io.raftkv.ctl.promise;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Records what scripts observe on a real cluster: exit codes, HTTP statuses and the structure of each response. Each
 * line of the scenario file is one step:
 *
 * <pre>
 * raftkvctl ARGUMENTS   runs a command with JSON output
 * METHOD URL [BODY]     sends a request
 * until WORD STEP       repeats a step for up to a minute, and records the first response that contains the word
 * append FILE TEXT      appends a line to a file, and creates the file if necessary
 * files DIRECTORY       lists a directory's files
 * </pre>
 *
 * <p>{@code {name}} expands to the latest value of that field in any response, and {@code {home}} to a temporary
 * directory.
 */
final class Tour {
    private static final Pattern NAME = Pattern.compile("\\{([a-z_]+)}");
    private static final long TIMEOUT_NANOS = 60_000_000_000L;

    private final Map<String, String> environment;
    private final Map<String, String> seen = new HashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final SortedSet<String> lines = new TreeSet<>();
    private final Consumer<String> errors;

    private Tour(Path agent, Path home, Consumer<String> errors) {
        this.errors = errors;
        seen.put("home", home.toString());
        environment = Map.of(
                "HOME", home.toString(),
                "XDG_CONFIG_HOME", home.resolve("config").toString(),
                "RAFTKV_AGENT", agent.toString(),
                "RAFTKVCTL_OUTPUT", "json",
                "RAFTKVCTL_TIMEOUT", "3m");
    }

    /** Prints the results for the {@code raftkvctl} on the class path. The arguments are SCENARIO AGENT HOME. */
    public static void main(String[] paths) throws Exception {
        through(Path.of(paths[0]), Path.of(paths[1]), Path.of(paths[2]), System.err::println)
                .forEach(System.out::println);
        System.exit(0); // Does not wait for leftover threads.
    }

    /**
     * @param home an empty directory
     * @param errors receives the message of each command that fails, which the results omit
     */
    static SortedSet<String> through(Path scenario, Path agent, Path home, Consumer<String> errors) throws Exception {
        Tour tour = new Tour(agent, home, errors);
        try {
            for (String step : Files.readAllLines(scenario)) {
                if (!step.isEmpty() && !step.startsWith("#")) {
                    tour.lines.addAll(tour.visit(step));
                }
            }
        } finally {
            tour.raftkvctl("", "playground", "stop");
        }
        return tour.lines;
    }

    private Set<String> visit(String step) throws Exception {
        String line = NAME.matcher(step)
                .replaceAll(name -> Matcher.quoteReplacement(seen.getOrDefault(name.group(1), name.group())));
        if (NAME.matcher(line).find()) {
            return Set.of(step + ": no response had that field");
        }
        String[] words = line.split(" ", 3);
        return switch (words[0]) {
            case "raftkvctl" ->
                raftkvctl(step, line.substring(words[0].length() + 1).split(" "));
            case "until" -> until(words[1], step.split(" ", 3)[2]);
            case "append" -> append(Path.of(words[1]), words[2]);
            case "files" -> files(Path.of(words[1]));
            default -> request(NAME.matcher(step).replaceFirst(""), words);
        };
    }

    private Set<String> until(String word, String step) throws Exception {
        long begun = System.nanoTime();
        Set<String> results;
        do {
            results = visit(step);
            if (results.stream().anyMatch(line -> (line + " ").contains(" " + word + " "))) {
                return results;
            }
        } while (System.nanoTime() - begun < TIMEOUT_NANOS);
        throw new AssertionError("no " + word + " in the response to " + step + ":\n" + String.join("\n", results));
    }

    /** Uses reflection, because the parameter types are in different packages in older versions. */
    private Set<String> raftkvctl(String step, String... arguments) throws Exception {
        Method run = Arrays.stream(Class.forName("io.raftkv.ctl.RaftkvCtl").getMethods())
                .filter(method -> method.getName().equals("run"))
                .findFirst()
                .orElseThrow();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Object console = run.getParameterTypes()[2].getConstructors()[0].newInstance(
                InputStream.nullInputStream(), new PrintStream(out), new PrintStream(err), false, false, false);
        Object code = run.invoke(null, List.of(arguments), environment, console);
        Set<String> results = structureOf(step, out.toString(StandardCharsets.UTF_8));
        for (String line : err.toString(StandardCharsets.UTF_8).lines().toList()) {
            if (line.startsWith("{")) {
                results.addAll(structureOf(step, line));
            }
        }
        // Versions 1.0 and 1.1 return a constant of their own.
        Object status = code instanceof Integer
                ? code
                : code.getClass().getMethod("value").invoke(code);
        results.add(step + ": exit " + status);
        if (results.contains(step + ": kind Error")) {
            errors.accept(step + ": " + seen.get("error"));
        }
        return results;
    }

    private Set<String> request(String step, String... words) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(words[1]))
                .method(words[0], words.length < 3 ? BodyPublishers.noBody() : BodyPublishers.ofString(words[2]));
        if (words[1].endsWith("/admin/lease")) {
            request.header("X-Raftkv-Lease", seen.getOrDefault("lease", "0"));
        }
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        Set<String> results = structureOf(step, response.body());
        results.add(step + ": status " + response.statusCode());
        response.headers().map().keySet().stream()
                .filter(name -> name.startsWith("x-") || name.equals("etag"))
                .forEach(name -> results.add(step + ": header " + name));
        return results;
    }

    private Set<String> structureOf(String step, String text) throws IOException {
        Set<String> results = new TreeSet<>();
        Shape.of(text, seen).forEach(line -> results.add(step + ": " + line));
        return results;
    }

    private static Set<String> append(Path file, String text) throws IOException {
        Files.writeString(file, text + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return Set.of();
    }

    private static Set<String> files(Path directory) throws IOException {
        Set<String> names = new TreeSet<>();
        for (String child : directory.toFile().list()) {
            // RocksDB can replace the files in this directory at any time, and a node recreates it at each start.
            if (child.equals("state")) {
                continue;
            }
            try (Stream<Path> files = Files.walk(directory.resolve(child))) {
                files.filter(Files::isRegularFile)
                        .map(file -> directory.relativize(file).toString().replaceAll("\\d+", "N"))
                        .forEach(name -> names.add("file " + name));
            }
        }
        return names;
    }
}
