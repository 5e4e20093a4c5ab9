package io.raftkv.ctl;

import io.raftkv.ctl.cli.Redacted;
import io.raftkv.util.InvariantViolation;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.IGetter;
import picocli.CommandLine.Model.IScope;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ScopeType;

/**
 * Builds a command's Picocli model from a table that {@link CommandModelGenerator} generated at build time. Without
 * the tables, {@code kv get} takes about 50 ms longer: to read annotations, the JVM generates a proxy class for each
 * annotation type, and the class archive does not store these classes. The model supports parsing, but has no help
 * text.
 *
 * <p>A table has one tab-separated row per annotated field. The row for a mixin or group is followed by the rows for
 * its fields and then by an {@code end} row.
 */
final class CommandModelLoader {
    /** The name of the generated class, which maps a command path to its table, or to {@code null}. */
    static final String TABLES = "io.raftkv.ctl.PreparedTables";
    /** The encoding of a {@code null} cell. */
    static final String ABSENT = "\0";

    private final String[] rows;
    private int next;

    CommandModelLoader(String table) {
        this.rows = table.split("\n", -1);
    }

    /**
     * Looks up a command's table.
     *
     * @param commandPath a leaf command's space-separated path, or an empty string for the root command
     * @return empty if the path has no table, or if the classes were compiled without Maven
     */
    static Optional<CommandModelLoader> of(String commandPath) {
        try {
            @SuppressWarnings("unchecked")
            UnaryOperator<String> tables = (UnaryOperator<String>) create(Class.forName(TABLES));
            String table = tables.apply(commandPath);
            return table == null ? Optional.empty() : Optional.of(new CommandModelLoader(table));
        } catch (ClassNotFoundException notGenerated) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new InvariantViolation("the tables of the commands cannot be read", e);
        }
    }

    /** Builds the model for a new instance of the command class. */
    CommandSpec build() {
        return build(null);
    }

    /**
     * Builds the model.
     *
     * @param instance the command that receives the parsed arguments, or {@code null} to create an instance
     */
    CommandSpec build(Object instance) {
        try {
            next = 0;
            Row row = nextRow();
            String name = row.nextText();
            String type = row.nextText();
            String version = row.nextText();
            Object command = instance != null ? instance : create(Class.forName(type));
            CommandSpec spec = CommandSpec.wrapWithoutInspection(command).interpolateVariables(false);
            spec.name(name);
            if (version != null) {
                spec.versionProvider((IVersionProvider) create(Class.forName(version)));
            }
            readFields(new Owner(command), spec, null);
            return spec;
        } catch (ReflectiveOperationException e) {
            throw new InvariantViolation("the table of a command does not fit its class: build with Maven", e);
        }
    }

    /**
     * Adds fields to the model until the matching {@code end} row.
     *
     * @param group the group that contains the fields, or {@code null}
     */
    private void readFields(Owner owner, CommandSpec spec, ArgGroupSpec.Builder group)
            throws ReflectiveOperationException {
        for (Row row = nextRow(); !row.kind.equals("end"); row = nextRow()) {
            Field field = Class.forName(row.nextText()).getDeclaredField(row.nextText());
            Binding binding = new Binding(owner, field);
            switch (row.kind) {
                case "spec" -> binding.set(spec);
                case "mixin" -> {
                    if (binding.get() == null) {
                        binding.set(create(field.getType()));
                    }
                    readFields(new Owner(binding.get()), spec, null);
                }
                case "group" -> spec.addArgGroup(group(row, binding, spec));
                default -> {
                    ArgSpec argument = row.kind.equals("option") ? option(row, binding) : positional(row, binding);
                    if (group == null) {
                        spec.add(argument);
                    } else {
                        group.addArg(argument);
                    }
                }
            }
        }
    }

    /** Builds an argument group. Picocli creates a new instance when it matches one of the group's options. */
    private ArgGroupSpec group(Row row, Binding binding, CommandSpec spec) throws ReflectiveOperationException {
        Class<?> type = binding.field.getType();
        ArgGroupSpec.Builder group = ArgGroupSpec.builder()
                .exclusive(row.nextFlag())
                .multiplicity(row.nextText())
                .typeInfo(PositionalParamSpec.builder().type(type).build().typeInfo())
                .getter(binding)
                .setter(binding)
                .scope(binding.owner);
        readFields(new Owner(create(type)), spec, group);
        return group.build();
    }

    private static OptionSpec option(Row row, Binding binding) throws ReflectiveOperationException {
        OptionSpec.Builder option = OptionSpec.builder(row.nextText().split(" ", -1))
                .usageHelp(row.nextFlag())
                .versionHelp(row.nextFlag())
                .fallbackValue(row.nextText());
        String arity = row.nextText();
        if (arity != null) {
            option.arity(arity);
        }
        // This duplicates positional(), because the builders' common superclass is not public.
        return option.type(binding.field.getType())
                .auxiliaryTypes(row.nextElementType(binding.field))
                .paramLabel(row.nextText())
                .required(row.nextFlag())
                .defaultValue(row.nextText())
                .splitRegex(row.nextText())
                .userObject(row.nextFlag() ? Redacted.class : binding)
                .scopeType(row.nextFlag() ? ScopeType.INHERIT : ScopeType.LOCAL)
                .getter(binding)
                .setter(binding)
                .scope(binding.owner)
                .initialValue(binding.get())
                .hasInitialValue(true)
                .build();
    }

    private static PositionalParamSpec positional(Row row, Binding binding) throws ReflectiveOperationException {
        PositionalParamSpec.Builder positional = PositionalParamSpec.builder().index(row.nextText());
        String arity = row.nextText();
        if (arity != null) {
            positional.arity(arity);
        } else if (Collection.class.isAssignableFrom(binding.field.getType())) {
            positional.arity(PositionalParamSpec.builder().build().arity().min(0)); // 0..1, marked as unspecified
        }
        return positional
                .type(binding.field.getType())
                .auxiliaryTypes(row.nextElementType(binding.field))
                .paramLabel(row.nextText())
                .required(row.nextFlag())
                .defaultValue(row.nextText())
                .splitRegex(row.nextText())
                .userObject(row.nextFlag() ? Redacted.class : binding)
                .scopeType(row.nextFlag() ? ScopeType.INHERIT : ScopeType.LOCAL)
                .getter(binding)
                .setter(binding)
                .scope(binding.owner)
                .initialValue(binding.get())
                .hasInitialValue(true)
                .build();
    }

    private Row nextRow() {
        return new Row(rows[next++]);
    }

    private static Object create(Class<?> type) throws ReflectiveOperationException {
        Constructor<?> constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }

    /** A table row whose cells are read sequentially. */
    private static final class Row {
        private final String[] cells;
        private final String kind;
        private int next = 1;

        Row(String line) {
            cells = line.split("\t", -1);
            kind = cells[0];
        }

        String nextText() {
            String cell = cells[next++];
            return cell.equals(ABSENT) ? null : cell;
        }

        boolean nextFlag() {
            return "true".equals(nextText());
        }

        /** Returns the element type of a list field, or the declared type of any other field. */
        Class<?> nextElementType(Field field) throws ClassNotFoundException {
            String name = nextText();
            return name == null ? field.getType() : Class.forName(name);
        }
    }

    /** Holds the instance whose fields are bound. */
    private static final class Owner implements IScope {
        private Object object;

        Owner(Object object) {
            this.object = object;
        }

        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
        public <T> T get() {
            return (T) object;
        }

        @Override
        public <T> T set(T value) {
            T old = get();
            object = value;
            return old;
        }
    }

    /**
     * Reads and writes one field through a {@link VarHandle}. Avoids {@link Field#get} and handle type conversions,
     * because newer JVMs generate code for both on first use.
     */
    private static final class Binding implements IGetter, ISetter {
        private final Owner owner;
        private final Field field;
        private final VarHandle handle;

        Binding(Owner owner, Field field) throws IllegalAccessException {
            this.owner = owner;
            this.field = field;
            this.handle = MethodHandles.privateLookupIn(field.getDeclaringClass(), MethodHandles.lookup())
                    .unreflectVarHandle(field);
        }

        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
        public <T> T get() {
            if (field.getType() == boolean.class) {
                return (T) Boolean.valueOf((boolean) handle.get(owner.object));
            }
            return (T) (Object) handle.get(owner.object);
        }

        @Override
        public <T> T set(T value) {
            T old = get();
            if (field.getType() == boolean.class) {
                handle.set(owner.object, ((Boolean) value).booleanValue());
            } else {
                handle.set(owner.object, (Object) value);
            }
            return old;
        }
    }
}
