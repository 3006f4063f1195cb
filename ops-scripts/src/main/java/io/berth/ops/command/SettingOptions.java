package io.berth.ops.command;

import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A group of options that each change one setting. An omitted option changes nothing. */
public abstract class SettingOptions {
    @Spec private CommandSpec spec;

    /** Returns whether any option of this group was given. */
    public final boolean isGiven() {
        return isGivenExcept();
    }

    /** Returns whether an option of this group was given that has none of these names. */
    public final boolean isGivenExcept(final String... names) {
        return spec.options().stream()
                .anyMatch(
                        option ->
                                option.getValue() != null
                                        && !List.of(names).contains(option.longestName()));
    }

    protected static <T> T given(final T value, final T otherwise) {
        return value == null ? otherwise : value;
    }

    static long ns(final Duration value, final long otherwise) {
        return value == null ? otherwise : value.toNanos();
    }
}
