package io.berth.simulation.model;

import io.berth.placement.message.Borrow;
import io.berth.placement.message.EgressMessage;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.LoadReport;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A recorded Raft log command or state machine output, with its method arguments or message fields.
 * A message with a repeating group is recorded as several calls: a begin call, one call per group
 * element, and an end call.
 */
public final class Call {
    private static final Map<Object, Form> FORMS = new ConcurrentHashMap<>();

    private final Form form;
    private final Object[] arguments;

    private Call(final Form form, final Object[] arguments) {
        this.form = form;
        this.arguments = arguments;
    }

    /** Records a method call. If the last argument is a message, its fields replace it. */
    public static List<Call> of(final Method method, final Object... arguments) {
        final int before = arguments.length - 1;
        final Object last = before < 0 ? null : arguments[before];
        final boolean isMessage = last instanceof EgressMessage || last instanceof IngressMessage;
        final Form form =
                FORMS.computeIfAbsent(
                        isMessage ? List.of(method, last.getClass()) : method,
                        key -> Form.of(method, isMessage ? last.getClass() : null));
        final Call call = new Call(form, isMessage ? form.valuesOf(arguments) : arguments);
        return form.group == null ? List.of(call) : form.group.calls(call, last);
    }

    /** The repeating group of a message. */
    private static final class Group {
        private final Field field;
        private final Form element;
        private final Form end;

        private Group(final Field field) {
            this.field = field;
            final Class<?> type =
                    (Class<?>)
                            ((ParameterizedType) field.getGenericType())
                                    .getActualTypeArguments()[0];
            element = new Form(Form.nameOf(type), null, type);
            end = new Form("end" + field.getDeclaringClass().getSimpleName(), null, null);
        }

        private List<Call> calls(final Call begin, final Object message) {
            final List<Call> calls = new ArrayList<>(List.of(begin));
            for (final Object each : (List<?>) Form.valueOf(field, message)) {
                calls.add(new Call(element, element.valuesOf(each)));
            }
            calls.add(new Call(end, new Object[0]));
            return calls;
        }
    }

    /** The shape of a call: its name and the names of its values. */
    private static final class Form {
        private final Method method;
        private final Class<?> message;

        /** How many arguments come before the message. */
        private final int before;

        private final List<Field> fields;

        /** The constructor of the message class, or null if there is no message. */
        private final Constructor<?> constructor;

        /** The message's repeating group, which is its last field, or null. */
        private final Group group;

        private final String name;
        private final List<String> parameters;
        private final Map<String, Integer> positions = new HashMap<>();

        /**
         * @param method null for an element or the end of a group.
         * @param message class of the last argument, or null if that argument is not a message.
         */
        private Form(final String called, final Method method, final Class<?> message) {
            this.method = method;
            this.message = message;
            final Parameter[] ofMethod = method == null ? new Parameter[0] : method.getParameters();
            before = Math.max(0, ofMethod.length - (message == null ? 0 : 1));
            fields = message == null ? List.of() : fields(message);
            final Field last = fields.isEmpty() ? null : fields.get(fields.size() - 1);
            group = last != null && last.getType() == List.class ? new Group(last) : null;
            name = (group == null ? called : "begin" + message.getSimpleName()).intern();
            parameters =
                    Stream.concat(
                                    Arrays.stream(ofMethod).limit(before).map(Parameter::getName),
                                    fields.stream()
                                            .limit(fields.size() - (group == null ? 0 : 1))
                                            .map(Field::getName))
                            .toList();
            parameters.forEach(one -> positions.put(one.intern(), parameters.indexOf(one)));
            constructor = message == null ? null : constructorOf(message);
        }

        private static Constructor<?> constructorOf(final Class<?> message) {
            return Arrays.stream(message.getConstructors())
                    .filter(one -> message.isRecord() || one.getParameterCount() == 0)
                    .max(Comparator.comparingInt(Constructor::getParameterCount))
                    .orElseThrow();
        }

        private static Form of(final Method method, final Class<?> message) {
            final boolean isOfAnyMessage = List.of("send", "receive").contains(method.getName());
            return new Form(isOfAnyMessage ? nameOf(message) : method.getName(), method, message);
        }

        /** Returns the simple class name with a lower-case first letter. */
        private static String nameOf(final Class<?> message) {
            return message.getSimpleName().substring(0, 1).toLowerCase(Locale.ROOT)
                    + message.getSimpleName().substring(1);
        }

        /** Returns a message's fields or record components, inherited fields first. */
        private static List<Field> fields(final Class<?> type) {
            final List<Field> fields =
                    type == Object.class ? new ArrayList<>() : fields(type.getSuperclass());
            Arrays.stream(type.getDeclaredFields())
                    .filter(
                            field ->
                                    Modifier.isPublic(field.getModifiers())
                                            || isComponent(field)
                                            || isHiddenValue(field))
                    .peek(field -> field.setAccessible(true))
                    .forEach(fields::add);
            return fields;
        }

        /** Matches the load report of a pulse and the feature level of a response. */
        private static boolean isHiddenValue(final Field field) {
            return field.getType() == LoadReport.class
                    || field.getDeclaringClass() == EgressMessage.class
                            && field.getName().equals("level");
        }

        private static boolean isComponent(final Field field) {
            return field.getDeclaringClass().isRecord() && !Modifier.isStatic(field.getModifiers());
        }

        private Object[] valuesOf(final Object... arguments) {
            final Object[] values = Arrays.copyOf(arguments, parameters.size());
            for (int i = before; i < values.length; i++) {
                values[i] = valueOf(fields.get(i - before), arguments[before]);
            }
            return values;
        }

        private static Object valueOf(final Field field, final Object message) {
            try {
                final Object value = field.get(message);
                if (value instanceof Borrow.Entry[]) {
                    return ReportedLoans.of((Borrow) message);
                }
                return value instanceof LoadReport report ? ReportedLoad.of(report) : value;
            } catch (final IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }

        private void apply(final Object target, final Object[] values, final List<Call> elements)
                throws ReflectiveOperationException {
            if (message == null) {
                method.invoke(target, values);
                return;
            }
            final Object[] arguments = Arrays.copyOf(values, before + 1);
            final Object[] ofMessage = Arrays.copyOfRange(values, before, before + fields.size());
            if (group != null) {
                final List<Object> made = new ArrayList<>();
                for (final Call element : elements) {
                    made.add(group.element.newMessage(element.arguments));
                }
                ofMessage[ofMessage.length - 1] = made;
            }
            arguments[before] = newMessage(ofMessage);
            method.invoke(target, arguments);
        }

        private Object newMessage(final Object[] values) throws ReflectiveOperationException {
            if (constructor.getParameterCount() > 0) {
                return constructor.newInstance(values);
            }
            final Object made = constructor.newInstance();
            for (int i = 0; i < values.length; i++) {
                final Field field = fields.get(i);
                if (values[i] instanceof ReportedLoad load) {
                    load.writeTo((LoadReport) field.get(made));
                } else if (values[i] instanceof ReportedLoans loans) {
                    loans.writeTo((Borrow) made);
                } else if (field.getType() != LoadReport.class) {
                    field.set(made, values[i]);
                }
            }
            return made;
        }
    }

    /** Returns the name of the method or message. */
    public String name() {
        return form.name;
    }

    public List<Object> arguments() {
        return Arrays.asList(arguments);
    }

    public boolean has(final String parameter) {
        return form.positions.containsKey(parameter);
    }

    public long number(final String parameter) {
        return ((Number) argument(parameter)).longValue();
    }

    @SuppressWarnings("unchecked")
    public <T> T argument(final String parameter) {
        return (T) arguments[position(parameter)];
    }

    /** Returns a copy of this call with one argument replaced. */
    public Call with(final String parameter, final Object value) {
        final Object[] changed = arguments.clone();
        changed[position(parameter)] = value;
        return new Call(form, changed);
    }

    /** Replays calls on a target, reassembling each message with a group into one invocation. */
    public static void apply(final List<Call> calls, final Object target) {
        final Iterator<Call> rest = calls.iterator();
        while (rest.hasNext()) {
            final Call call = rest.next();
            final List<Call> elements = new ArrayList<>();
            if (call.form.group != null) {
                for (Call next = rest.next();
                        next.form != call.form.group.end;
                        next = rest.next()) {
                    elements.add(next);
                }
            }
            call.applyTo(target, elements);
        }
    }

    /** Replays this call on a target. The call must not be part of a message with a group. */
    public void applyTo(final Object target) {
        applyTo(target, List.of());
    }

    private void applyTo(final Object target, final List<Call> elements) {
        try {
            form.apply(target, arguments, elements);
        } catch (final InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw new IllegalStateException("the method call failed: " + this, e.getCause());
        } catch (final ReflectiveOperationException e) {
            throw new IllegalStateException("cannot call the method: " + this, e);
        }
    }

    private int position(final String parameter) {
        final Integer position = form.positions.get(parameter);
        if (position == null) {
            throw new IllegalArgumentException(name() + " has no parameter " + parameter);
        }
        return position;
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof Call call
                && form == call.form
                && Arrays.equals(arguments, call.arguments);
    }

    @Override
    public int hashCode() {
        return form.hashCode() * 31 + Arrays.hashCode(arguments);
    }

    /** Returns a digest that, unlike the hash code of an enum argument, is equal in every JVM. */
    public long digest() {
        long digest = name().hashCode();
        for (final Object argument : arguments) {
            digest = digest * 0x100_0000_01B3L + digestOf(argument);
        }
        return digest;
    }

    private static long digestOf(final Object argument) {
        if (argument instanceof Number number) {
            return number.longValue() * 0x9E37_79B9_7F4A_7C15L;
        }
        if (argument instanceof Enum<?> constant) {
            return constant.name().hashCode();
        }
        return String.valueOf(argument).hashCode();
    }

    @Override
    public String toString() {
        final StringBuilder text = new StringBuilder(name()).append('(');
        for (int i = 0; i < arguments.length; i++) {
            if (i > 0) {
                text.append(", ");
            }
            final String parameter = form.parameters.get(i);
            text.append(parameter).append('=').append(format(parameter, arguments[i]));
        }
        return text.append(')').toString();
    }

    private static String format(final String parameter, final Object argument) {
        if (argument instanceof Long number && parameter.endsWith("Id") && number > 0xFFFFFL) {
            return "g" + ((number >>> 20) & 0xF_FFFF_FFFFL) + "i" + (number & 0xF_FFFF);
        }
        if (argument instanceof Long number && parameter.endsWith("Ns")) {
            return number / VirtualTime.MS + "ms";
        }
        if (argument instanceof Long number
                && parameter.toLowerCase(java.util.Locale.ROOT).endsWith("token")) {
            return "t" + (number & 0xFF_FFFF_FFFF_FFFFL);
        }
        return String.valueOf(argument);
    }
}
