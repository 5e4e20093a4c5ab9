package io.raftkv.config;

import io.raftkv.check.InvisibleCharacters;
import java.util.List;
import java.util.stream.Collectors;

/** The configuration cannot be used; it names everything that is wrong with it, not only the first. */
public final class InvalidConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<ConfigProblem> problems;

    public InvalidConfigException(List<ConfigProblem> problems) {
        super(problems.stream().map(ConfigProblem::toString).collect(Collectors.joining("\n")));
        this.problems = List.copyOf(problems);
    }

    public List<ConfigProblem> problems() {
        return problems;
    }

    /**
     * One thing that is wrong.
     *
     * @param origin where it was written: {@code config.yaml:12}, the name of a variable, or {@code command line}
     * @param key that it is about, empty when it is about the whole file
     */
    public record ConfigProblem(String origin, String key, String message) {
        @Override
        public String toString() {
            return origin + ": " + InvisibleCharacters.reveal((key.isEmpty() ? "" : key + ": ") + message);
        }
    }
}
