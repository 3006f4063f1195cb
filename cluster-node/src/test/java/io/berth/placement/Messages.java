package io.berth.placement;

import io.berth.placement.message.ClientRequests;
import io.berth.placement.message.DocumentMessages;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.OperatorRequests;
import io.berth.placement.message.ServerRequests;
import io.berth.placement.message.VersionMessages;
import io.berth.placement.message.WorkerRequests;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Messages to and of the state machine as lists of values, in the order of their fields. */
public final class Messages {
    private Messages() {}

    /** A message with these values, the session first; numbers of any type. */
    public static <T> T message(final Class<T> type, final Object... values) {
        try {
            if (type.isRecord()) {
                return type.cast(type.getConstructors()[0].newInstance(values));
            }
            final T message = type.getConstructor().newInstance();
            final List<Field> fields = fields(type);
            for (int i = 0; i < values.length; i++) {
                final boolean isInt = fields.get(i).getType() == int.class;
                final Object value = values[i];
                fields.get(i)
                        .set(message, isInt && value instanceof Number n ? n.intValue() : value);
            }
            return message;
        } catch (final ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    /** As the tables of the contract call it. */
    public static String name(final Object message) {
        return name(message.getClass());
    }

    private static String name(final Class<?> message) {
        final String name = message.getSimpleName();
        return name.substring(0, 1).toLowerCase(Locale.ROOT) + name.substring(1);
    }

    /** Those that it has in common with others first; of a record, its components. */
    public static List<Field> fields(final Class<?> type) {
        final List<Field> fields =
                type == Object.class ? new ArrayList<>() : fields(type.getSuperclass());
        Arrays.stream(type.getDeclaredFields())
                .filter(field -> Modifier.isPublic(field.getModifiers()) || isComponent(field))
                .peek(field -> field.setAccessible(true))
                .forEach(fields::add);
        return fields;
    }

    /**
     * The class of a message to the state machine, or a part of one, that is called so, or null.
     */
    static Class<?> received(final String name) {
        return Stream.of(
                        ClientRequests.class,
                        WorkerRequests.class,
                        OperatorRequests.class,
                        DocumentMessages.class,
                        ServerRequests.class,
                        VersionMessages.class)
                .flatMap(holder -> Arrays.stream(holder.getClasses()))
                .filter(type -> name(type).equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    /** What a command is called: a message that is received, like its class. */
    public static String name(final Method command, final Object[] arguments) {
        return command.getName().equals("receive") ? name(arguments[1]) : command.getName();
    }

    /** The arguments of a command, the fields of a message in its place. */
    public static Object[] values(final Object[] arguments) {
        final List<Object> values = new ArrayList<>();
        for (final Object argument : arguments == null ? new Object[0] : arguments) {
            if (argument instanceof IngressMessage) {
                fields(argument.getClass()).forEach(field -> values.add(valueOf(field, argument)));
            } else {
                values.add(argument);
            }
        }
        return values.toArray();
    }

    /** The elements of a group as lists of their values. */
    private static Object valueOf(final Field field, final Object message) {
        return value(field, message) instanceof List<?> group
                ? group.stream()
                        .map(
                                element ->
                                        fields(element.getClass()).stream()
                                                .map(each -> value(each, element))
                                                .toList())
                        .toList()
                : value(field, message);
    }

    private static boolean isComponent(final Field field) {
        return field.getDeclaringClass().isRecord() && !Modifier.isStatic(field.getModifiers());
    }

    /** What a field of a message holds. */
    public static Object value(final Field field, final Object message) {
        try {
            return field.get(message);
        } catch (final IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }
}
