package io.berth.ops.cli;

import io.berth.errors.UserError;
import io.berth.ops.local.Signal;
import io.berth.wire.Drafts;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Validates options. A failed check throws a {@link UserError} with a one-line message. */
public final class Checks {
    private Checks() {}

    /** Throws if more than one of the payload sources is non-null. */
    public static void onePayload(final String argument, final String text, final Path file) {
        check(
                Stream.of(argument, text, file).filter(Objects::nonNull).count() <= 1,
                "give only one of PAYLOAD, --payload and --payload-file");
    }

    public static void check(final boolean holds, final String message) {
        if (!holds) {
            throw new UserError(message);
        }
    }

    /** Throws if a write failed. A PrintStream hides errors such as a full disk. */
    public static void resultWritten(final PrintStream out) {
        check(!out.checkError(), "cannot write the result to standard output");
    }

    /** Calls the supplier, and converts an IllegalArgumentException into a {@link UserError}. */
    public static <T> T valid(final Supplier<T> maker) {
        try {
            return maker.get();
        } catch (final IllegalArgumentException ex) {
            throw new UserError(ex.getMessage(), ex);
        }
    }

    /** Builds a settings record from the public fields of the same names in {@code options}. */
    public static <R extends Record> R settings(final Class<R> type, final Object options) {
        return valid(() -> Drafts.record(type, options));
    }

    /** Throws if the option was given and is outside the inclusive range. */
    public static void range(
            final String option, final Number value, final long least, final long most) {
        if (value != null) {
            check(
                    value.longValue() >= least && value.longValue() <= most,
                    option + " is " + least + " to " + most);
        }
    }

    /** Parses the signal to send to a node, with or without the SIG prefix. */
    public static Signal signal(final String name) {
        return Stream.of(Signal.KILL, Signal.TERM, Signal.STOP)
                .filter(
                        known ->
                                known.name().equalsIgnoreCase(name)
                                        || ("SIG" + known.name()).equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(
                        () -> new UserError("--signal must be KILL, TERM or STOP, not " + name));
    }
}
