package io.raftkv.ctl.promise;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Lists a program's command-line interface: its commands and options, including hidden ones, its environment variables
 * and its exit codes. Each line is an independent fact, so additions only add lines, and a missing line indicates a
 * removal.
 */
final class CommandLines {
    private static final Pattern VARIABLE = Pattern.compile("\\bRAFTKV[A-Z]*_[A-Z_]*[A-Z]\\b");
    private static final Pattern MAIN_CLASS = Pattern.compile("\\bio\\.raftkv\\.[\\w.]+");
    private static final Set<String> NO_DEFAULT = Set.of("", "false", "null", "[]", "{}");
    /** A command that accepts more positional parameters than this is assumed to accept any number. */
    private static final int ARGUMENTS_MAX = 3;

    private final SortedSet<String> lines = new TreeSet<>();
    private Method factory;
    private Class<?> exitCodes;

    private CommandLines() {}

    /**
     * Prints the interface of a program on the class path. The argument is the program's launcher script, whose last
     * {@code io.raftkv} name is the main class.
     */
    public static void main(String[] launcher) throws Exception {
        String mainClass = MAIN_CLASS
                .matcher(Files.readString(Path.of(launcher[0])))
                .results()
                .reduce((first, last) -> last)
                .orElseThrow()
                .group();
        of(Class.forName(mainClass)).forEach(System.out::println);
    }

    static SortedSet<String> of(Class<?> mainClass) throws Exception {
        CommandLines found = new CommandLines();
        found.inspectClass(mainClass);
        forEachFile(mainClass, ".class", (name, file) -> {
            found.addEnvironmentVariables(file);
            found.inspectClass(Class.forName(name, false, mainClass.getClassLoader()));
        });
        forEachFile(mainClass, ".sh", (name, file) -> found.addEnvironmentVariables(file));
        if (!mainClass.getPackageName().endsWith(".ctl")) {
            // The agent's configuration parser is in the same jar as the exit codes, in every version.
            forEachFile(found.exitCodes, ".class", (name, file) -> found.addEnvironmentVariables(file));
        }
        found.addCommands();
        return found.lines;
    }

    private interface FileVisitor {
        void visit(String dottedName, Path file) throws Exception;
    }

    /** Visits the files with this suffix in the jar or directory that contains {@code member}. */
    private static void forEachFile(Class<?> member, String suffix, FileVisitor visitor) throws Exception {
        Path code = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(code)) {
            forEachFile(code, suffix, visitor);
            return;
        }
        try (FileSystem jar = FileSystems.newFileSystem(code)) {
            forEachFile(jar.getPath("/"), suffix, visitor);
        }
    }

    private static void forEachFile(Path root, String suffix, FileVisitor visitor) throws Exception {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file :
                    all.filter(each -> each.toString().endsWith(suffix)).toList()) {
                String name = root.relativize(file).toString().replace('/', '.');
                visitor.visit(name.substring(0, name.length() - suffix.length()), file);
            }
        }
    }

    private void addEnvironmentVariables(Path file) throws IOException {
        VARIABLE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                .results()
                .forEach(name -> lines.add("environment " + name.group()));
    }

    /** Finds the exit code enum and the command factory by their signatures, because names differ between versions. */
    private void inspectClass(Class<?> type) {
        for (Method method : type.getDeclaredMethods()) {
            // The agent's jar contains both programs' exit code enums. Use the enum that the program's commands return.
            Class<?> returned = method.getReturnType();
            if (returned != type
                    && returned.isEnum()
                    && returned.getSimpleName().endsWith("ExitCode")) {
                exitCodes = returned;
            }
            if (factory == null
                    && Modifier.isStatic(method.getModifiers())
                    && method.getReturnType() == CommandLine.class
                    && Arrays.asList(method.getParameterTypes()).contains(List.class)) {
                factory = method;
                factory.setAccessible(true);
            }
        }
    }

    /** Builds each top-level command separately, because a program builds only the commands that its arguments need. */
    private void addCommands() throws ReflectiveOperationException {
        CommandSpec root = buildCommand(List.of());
        Method value = exitCodes.getDeclaredMethod("value");
        value.setAccessible(true);
        for (Object code : exitCodes.getEnumConstants()) {
            lines.add(root.name() + " exits with " + value.invoke(code) + " " + code);
        }
        addCommand(root);
        for (String name : root.subcommands().keySet()) {
            addCommandTree(buildCommand(List.of(name)).subcommands().get(name).getCommandSpec());
        }
    }

    private CommandSpec buildCommand(List<String> arguments) throws ReflectiveOperationException {
        Object[] parameters = Arrays.stream(factory.getParameterTypes())
                .map(type -> type == List.class ? arguments : type == Map.class ? Map.of() : null)
                .toArray();
        return ((CommandLine) factory.invoke(null, parameters)).getCommandSpec();
    }

    private void addCommandTree(CommandSpec command) {
        addCommand(command);
        command.subcommands().values().forEach(each -> addCommandTree(each.getCommandSpec()));
    }

    private void addCommand(CommandSpec command) {
        addInvocations(command);
        for (String alias : command.aliases()) {
            lines.add(command.parent().qualifiedName() + " " + alias);
        }
        for (OptionSpec option : command.options()) {
            if (!option.inherited()) {
                Arrays.stream(option.names()).forEach(name -> addOption(command.qualifiedName() + " " + name, option));
            }
        }
    }

    /** Adds the command with its required options, once for each number of positional parameters that it accepts. */
    private void addInvocations(CommandSpec command) {
        String invocation = command.qualifiedName()
                + command.options().stream()
                        .filter(option -> option.required() && option.group() == null)
                        .map(option -> " " + option.longestName() + "=VALUE")
                        .sorted()
                        .collect(Collectors.joining());
        int minArguments = 0;
        int maxArguments = 0;
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            minArguments += parameter.group() == null ? parameter.arity().min() : 0;
            maxArguments += Math.min(ARGUMENTS_MAX, parameter.arity().max());
            if (parameter.type().isEnum()) {
                values(parameter).forEach(value -> lines.add(invocation + " " + value));
            }
        }
        for (int count = minArguments; count <= Math.min(maxArguments, ARGUMENTS_MAX); count++) {
            lines.add(invocation + String.join("", Collections.nCopies(count, " ARGUMENT")));
        }
    }

    private void addOption(String invocation, OptionSpec option) {
        if (option.arity().min() == 0) {
            lines.add(invocation);
        }
        if (option.arity().max() > 0) {
            values(option).forEach(value -> lines.add(invocation + "=" + value));
        }
        if (option.isMultiValue()) {
            lines.add(invocation + " can be repeated");
        }
        String value = String.valueOf(option.defaultValue() != null ? option.defaultValue() : option.initialValue());
        if (!NO_DEFAULT.contains(value)) {
            lines.add(invocation + " defaults to " + value);
        }
    }

    private static List<String> values(ArgSpec argument) {
        return argument.type().isEnum()
                ? Arrays.stream(argument.type().getEnumConstants())
                        .map(Object::toString)
                        .toList()
                : List.of("VALUE");
    }
}
