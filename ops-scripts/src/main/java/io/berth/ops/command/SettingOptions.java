package io.berth.ops.command;

import java.time.Duration;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A group of options that each change one setting. An omitted option changes nothing. */
abstract class SettingOptions {
    @Spec private CommandSpec spec;

    /** Returns whether any option of this group was given. */
    final boolean isGiven() {
        return spec.options().stream().anyMatch(option -> option.getValue() != null);
    }

    static <T> T given(final T value, final T otherwise) {
        return value == null ? otherwise : value;
    }

    static long ns(final Duration value, final long otherwise) {
        return value == null ? otherwise : value.toNanos();
    }
}
