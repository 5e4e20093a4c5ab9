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
 * Picocli's model of one command, from a table that the build has made of its annotations ({@link CommandModelGenerator}). To read
 * annotations, Java generates a class for each kind of them, which no archive keeps and which takes longer than most commands.
 * The model has all that parsing needs, and no text for help.
 *
 * <p>A table has a row for each annotated field, with tabs between its cells. The rows of the fields of a mixin or a group
 * follow its own, up to a row {@code end}.
 */
final class GeneratedCommandModel {
    /** The class that the build generates: from the words of a command to its table, or to {@code null}. */
    static final String TABLES = "io.raftkv.ctl.PreparedTables";
    /** A cell that is {@code null}. */
    static final String ABSENT = "\0";

    private final String[] rows;
    private int next;

    GeneratedCommandModel(String table) {
        this.rows = table.split("\n", -1);
    }

    /**
     * @param words that name a command without commands below it, with blanks between them; none for the program itself
     * @return empty for any other words, and for classes that were compiled without Maven
     */
    static Optional<GeneratedCommandModel> of(String words) {
        try {
            @SuppressWarnings("unchecked")
            UnaryOperator<String> tables = (UnaryOperator<String>) create(Class.forName(TABLES));
            String table = tables.apply(words);
            return table == null ? Optional.empty() : Optional.of(new GeneratedCommandModel(table));
        } catch (ClassNotFoundException notGenerated) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new InvariantViolation("the tables of the commands cannot be read", e);
        }
    }

    /** For a new object of the command's class. */
    CommandSpec build() {
        return build(null);
    }

    /** @param given takes the arguments */
    CommandSpec build(Object given) {
        try {
            next = 0;
            Row row = row();
            String name = row.text();
            String type = row.text();
            String version = row.text();
            Object command = given != null ? given : create(Class.forName(type));
            CommandSpec spec = CommandSpec.wrapWithoutInspection(command).interpolateVariables(false);
            spec.name(name);
            if (version != null) {
                spec.versionProvider((IVersionProvider) create(Class.forName(version)));
            }
            fields(new Owner(command), spec, null);
            return spec;
        } catch (ReflectiveOperationException e) {
            throw new InvariantViolation("the table of a command does not fit its class: build with Maven", e);
        }
    }

    /** @param group of which these are the fields, or {@code null} */
    private void fields(Owner owner, CommandSpec spec, ArgGroupSpec.Builder group) throws ReflectiveOperationException {
        for (Row row = row(); !row.kind.equals("end"); row = row()) {
            Field field = Class.forName(row.text()).getDeclaredField(row.text());
            Binding binding = new Binding(owner, field);
            switch (row.kind) {
                case "spec" -> binding.set(spec);
                case "mixin" -> {
                    if (binding.get() == null) {
                        binding.set(create(field.getType()));
                    }
                    fields(new Owner(binding.get()), spec, null);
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

    /** Picocli gives the group a new object when one of its options is met. */
    private ArgGroupSpec group(Row row, Binding binding, CommandSpec spec) throws ReflectiveOperationException {
        Class<?> type = binding.field.getType();
        ArgGroupSpec.Builder group = ArgGroupSpec.builder()
                .exclusive(row.flag())
                .multiplicity(row.text())
                .typeInfo(PositionalParamSpec.builder().type(type).build().typeInfo())
                .getter(binding)
                .setter(binding)
                .scope(binding.owner);
        fields(new Owner(create(type)), spec, group);
        return group.build();
    }

    private static OptionSpec option(Row row, Binding binding) throws ReflectiveOperationException {
        OptionSpec.Builder option = OptionSpec.builder(row.text().split(" ", -1))
                .usageHelp(row.flag())
                .versionHelp(row.flag())
                .fallbackValue(row.text());
        String arity = row.text();
        if (arity != null) {
            option.arity(arity);
        }
        // The same lines as below: Picocli keeps the class that both builders extend to itself.
        return option.type(binding.field.getType())
                .auxiliaryTypes(row.elementType(binding.field))
                .paramLabel(row.text())
                .required(row.flag())
                .defaultValue(row.text())
                .splitRegex(row.text())
                .userObject(row.flag() ? Redacted.class : binding)
                .scopeType(row.flag() ? ScopeType.INHERIT : ScopeType.LOCAL)
                .getter(binding)
                .setter(binding)
                .scope(binding.owner)
                .initialValue(binding.get())
                .hasInitialValue(true)
                .build();
    }

    private static PositionalParamSpec positional(Row row, Binding binding) throws ReflectiveOperationException {
        PositionalParamSpec.Builder positional = PositionalParamSpec.builder().index(row.text());
        String arity = row.text();
        if (arity != null) {
            positional.arity(arity);
        } else if (Collection.class.isAssignableFrom(binding.field.getType())) {
            positional.arity(PositionalParamSpec.builder().build().arity().min(0)); // 0..1, and known as a default
        }
        return positional
                .type(binding.field.getType())
                .auxiliaryTypes(row.elementType(binding.field))
                .paramLabel(row.text())
                .required(row.flag())
                .defaultValue(row.text())
                .splitRegex(row.text())
                .userObject(row.flag() ? Redacted.class : binding)
                .scopeType(row.flag() ? ScopeType.INHERIT : ScopeType.LOCAL)
                .getter(binding)
                .setter(binding)
                .scope(binding.owner)
                .initialValue(binding.get())
                .hasInitialValue(true)
                .build();
    }

    private Row row() {
        return new Row(rows[next++]);
    }

    private static Object create(Class<?> type) throws ReflectiveOperationException {
        Constructor<?> constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }

    /** Gives its cells one after the other. */
    private static final class Row {
        private final String[] cells;
        private final String kind;
        private int next = 1;

        Row(String line) {
            cells = line.split("\t", -1);
            kind = cells[0];
        }

        String text() {
            String cell = cells[next++];
            return cell.equals(ABSENT) ? null : cell;
        }

        boolean flag() {
            return "true".equals(text());
        }

        /** What a list holds; of any other field its own type. */
        Class<?> elementType(Field field) throws ClassNotFoundException {
            String name = text();
            return name == null ? field.getType() : Class.forName(name);
        }
    }

    /** The object that has the fields. */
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
     * One field. For {@link Field#get}, and for a handle whose types must be converted, newer Javas first generate code.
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
