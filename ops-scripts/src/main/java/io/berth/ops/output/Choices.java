package io.berth.ops.output;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts between enum constants and their command-line names, such as {@code least-loaded}. */
public final class Choices {
    /** The placeholder constants that SBE adds to generated enums. */
    private static final Set<String> NO_CHOICE = Set.of("SBE_UNKNOWN", "NULL_VAL");

    private Choices() {}

    /** Returns the selectable constants in declaration order. */
    public static <E extends Enum<E>> List<E> of(final Class<E> type) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> !NO_CHOICE.contains(constant.name()))
                .toList();
    }

    public static String nameOf(final Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the names as {@code a, b, c}. */
    public static <E extends Enum<E>> String names(final Class<E> type) {
        return of(type).stream().map(Choices::nameOf).collect(Collectors.joining(", "));
    }

    /** Returns the names as {@code a, b or c}. */
    public static <E extends Enum<E>> String either(final Class<E> type) {
        return names(type).replaceFirst(", ([^,]*)$", " or $1");
    }

    public static <E extends Enum<E>> Optional<E> find(final Class<E> type, final String name) {
        return of(type).stream().filter(constant -> nameOf(constant).equals(name)).findFirst();
    }
}
