package io.berth.cluster;

import io.berth.placement.Messages;
import io.berth.placement.message.ClientMessages;
import io.berth.placement.message.EgressMessage;
import io.berth.placement.message.OperatorMessages;
import io.berth.placement.message.OperatorPages;
import io.berth.placement.message.Preface;
import io.berth.placement.message.WorkerMessages;
import io.berth.placement.state.PolicySettings;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Values for any message of the state machine: numbers by position, the longest names allowed. */
final class OutputArguments {
    static final OperatorMessages.Status STATUS =
            new OperatorMessages.Status(
                    true, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21,
                    22, 23, 24);

    private static final OperatorMessages.CellEpochStatus CELL_EPOCH =
            new OperatorMessages.CellEpochStatus(1, 2, true, 4, 5, 6, 7, 8, 9, 10, 11, 12);

    private static final int LONGEST_NAME = 64;

    private OutputArguments() {}

    /** Every kind of message. */
    @SuppressWarnings("unchecked")
    static List<Class<? extends EgressMessage>> messages() {
        return Stream.of(
                        ClientMessages.class,
                        WorkerMessages.class,
                        OperatorMessages.class,
                        OperatorPages.class)
                .flatMap(all -> Arrays.stream(all.getClasses()))
                .filter(EgressMessage.class::isAssignableFrom)
                .filter(type -> !Modifier.isAbstract(type.getModifiers()))
                .<Class<? extends EgressMessage>>map(type -> (Class<? extends EgressMessage>) type)
                .toList();
    }

    static Object[] of(final Class<? extends EgressMessage> type, final long sessionId) {
        final List<Field> fields = Messages.fields(type);
        final Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = argument(fields.get(i).getType(), i == 0 ? sessionId : i);
        }
        return values;
    }

    private static Object argument(final Class<?> type, final long number) {
        if (type == long.class) {
            return number;
        }
        if (type == int.class) {
            return (int) number;
        }
        if (type == boolean.class) {
            return true;
        }
        if (type == String.class) {
            return "x".repeat(LONGEST_NAME);
        }
        if (type.isEnum()) {
            return type.getEnumConstants()[1];
        }
        if (type == OperatorMessages.Status.class) {
            return STATUS;
        }
        if (type == OperatorMessages.CellEpochStatus.class) {
            return CELL_EPOCH;
        }
        if (type == PolicySettings.class) {
            return PolicySettings.defaults(2);
        }
        if (Preface.class.isAssignableFrom(type)) {
            return null;
        }
        if (type == List.class) {
            return List.of();
        }
        throw new IllegalArgumentException(type.getName());
    }
}
