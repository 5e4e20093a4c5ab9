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
 * What can be typed to call a program, hidden words included, the variables that it knows, and its exit codes. Each
 * line holds by itself, so that whatever is added adds lines, and only what is taken away removes one.
 */
final class CommandLines {
    private static final Pattern VARIABLE = Pattern.compile("\\bRAFTKV[A-Z]*_[A-Z_]*[A-Z]\\b");
    private static final Pattern MAIN_CLASS = Pattern.compile("\\bio\\.raftkv\\.[\\w.]+");
    private static final Set<String> NO_DEFAULT = Set.of("", "false", "null", "[]", "{}");
    /** A command that takes more positional parameters takes any number. */
    private static final int ARGUMENTS_MAX = 3;

    private final SortedSet<String> lines = new TreeSet<>();
    private Method factory;
    private Class<?> exitCodes;

    private CommandLines() {}

    /** Prints them for a program of the class path, given the script that starts it, which ends with its main class. */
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
        found.type(mainClass);
        forEachClassFile(mainClass, (name, file) -> {
            found.variables(file);
            found.type(Class.forName(name, false, mainClass.getClassLoader()));
        });
        if (!mainClass.getPackageName().endsWith(".ctl")) {
            // The agent's configuration parser is in the same jar as the exit codes, in every version.
            forEachClassFile(found.exitCodes, (name, file) -> found.variables(file));
        }
        found.commands();
        return found.lines;
    }

    private interface ClassFileVisitor {
        void visit(String className, Path file) throws Exception;
    }

    /** Visits the classes in the jar or directory that contains {@code member}. */
    private static void forEachClassFile(Class<?> member, ClassFileVisitor visitor) throws Exception {
        Path code = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(code)) {
            forEachClassFile(code, visitor);
            return;
        }
        try (FileSystem jar = FileSystems.newFileSystem(code)) {
            forEachClassFile(jar.getPath("/"), visitor);
        }
    }

    private static void forEachClassFile(Path root, ClassFileVisitor visitor) throws Exception {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file :
                    all.filter(each -> each.toString().endsWith(".class")).toList()) {
                String name = root.relativize(file).toString().replace('/', '.');
                visitor.visit(name.substring(0, name.length() - ".class".length()), file);
            }
        }
    }

    private void variables(Path classFile) throws IOException {
        VARIABLE.matcher(Files.readString(classFile, StandardCharsets.ISO_8859_1))
                .results()
                .forEach(name -> lines.add("environment " + name.group()));
    }

    /** Known by what they are, as names and packages differ between versions. */
    private void type(Class<?> type) {
        for (Method method : type.getDeclaredMethods()) {
            // The agent's jar has those of both programs; the program's own are what its commands return.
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

    /** A program builds only what its arguments need. */
    private void commands() throws ReflectiveOperationException {
        CommandSpec root = built(List.of());
        Method value = exitCodes.getDeclaredMethod("value");
        value.setAccessible(true);
        for (Object code : exitCodes.getEnumConstants()) {
            lines.add(root.name() + " exits with " + value.invoke(code) + " " + code);
        }
        own(root);
        for (String name : root.subcommands().keySet()) {
            tree(built(List.of(name)).subcommands().get(name).getCommandSpec());
        }
    }

    private CommandSpec built(List<String> arguments) throws ReflectiveOperationException {
        Object[] parameters = Arrays.stream(factory.getParameterTypes())
                .map(type -> type == List.class ? arguments : type == Map.class ? Map.of() : null)
                .toArray();
        return ((CommandLine) factory.invoke(null, parameters)).getCommandSpec();
    }

    private void tree(CommandSpec command) {
        own(command);
        command.subcommands().values().forEach(each -> tree(each.getCommandSpec()));
    }

    private void own(CommandSpec command) {
        calls(command);
        for (String alias : command.aliases()) {
            lines.add(command.parent().qualifiedName() + " " + alias);
        }
        for (OptionSpec option : command.options()) {
            if (!option.inherited()) {
                Arrays.stream(option.names()).forEach(name -> option(command.qualifiedName() + " " + name, option));
            }
        }
    }

    /** With all that it demands, and with each number of positional parameters that it takes. */
    private void calls(CommandSpec command) {
        String called = command.qualifiedName()
                + command.options().stream()
                        .filter(option -> option.required() && option.group() == null)
                        .map(option -> " " + option.longestName() + "=VALUE")
                        .sorted()
                        .collect(Collectors.joining());
        int fewest = 0;
        int most = 0;
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            fewest += parameter.group() == null ? parameter.arity().min() : 0;
            most += Math.min(ARGUMENTS_MAX, parameter.arity().max());
            if (parameter.type().isEnum()) {
                values(parameter).forEach(value -> lines.add(called + " " + value));
            }
        }
        for (int count = fewest; count <= Math.min(most, ARGUMENTS_MAX); count++) {
            lines.add(called + String.join("", Collections.nCopies(count, " ARGUMENT")));
        }
    }

    private void option(String called, OptionSpec option) {
        if (option.arity().min() == 0) {
            lines.add(called);
        }
        if (option.arity().max() > 0) {
            values(option).forEach(value -> lines.add(called + "=" + value));
        }
        if (option.isMultiValue()) {
            lines.add(called + " can be repeated");
        }
        String value = String.valueOf(option.defaultValue() != null ? option.defaultValue() : option.initialValue());
        if (!NO_DEFAULT.contains(value)) {
            lines.add(called + " defaults to " + value);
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
