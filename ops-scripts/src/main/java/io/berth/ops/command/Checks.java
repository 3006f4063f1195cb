package io.berth.ops.command;

import io.berth.ops.UserError;
import io.berth.ops.local.Signal;
import io.berth.wire.Drafts;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Values of options that are out of range end in one line. */
public final class Checks {
    private Checks() {}

    /** Null is what was not given. */
    static void onePayload(final String argument, final String text, final Path file) {
        check(
                Stream.of(argument, text, file).filter(Objects::nonNull).count() <= 1,
                "give only one of PAYLOAD, --payload and --payload-file");
    }

    /** Throws the line unless the condition holds. */
    public static void check(final boolean holds, final String message) {
        if (!holds) {
            throw new UserError(message);
        }
    }

    /** A print stream keeps quiet about a full disk. */
    static void resultWritten(final PrintStream out) {
        check(!out.checkError(), "cannot write the result to standard output");
    }

    /** What is made of options; where they do not do, the reason is the line. */
    public static <T> T valid(final Supplier<T> maker) {
        try {
            return maker.get();
        } catch (final IllegalArgumentException ex) {
            throw new UserError(ex.getMessage(), ex);
        }
    }

    /** The settings whose values are public fields of the options, by name. */
    public static <R extends Record> R settings(final Class<R> type, final Object options) {
        return valid(() -> Drafts.record(type, options));
    }

    /** Throws unless the option was not given or is in the range. */
    public static void range(
            final String option, final Number value, final long least, final long most) {
        if (value != null) {
            check(
                    value.longValue() >= least && value.longValue() <= most,
                    option + " is " + least + " to " + most);
        }
    }

    /** What strikes a node, by its name with or without SIG. */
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
