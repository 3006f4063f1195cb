package io.berth.build;

import io.berth.code.BadCode;

/** A build that cannot run or has failed. The message names the cause in one line. */
public final class BuildFailure extends BadCode {
    private final String output;
    private final boolean isUnavailable;

    BuildFailure(final String cause) {
        this(cause, "", false);
    }

    BuildFailure(final String cause, final String output, final boolean isUnavailable) {
        super(cause);
        this.output = output;
        this.isUnavailable = isUnavailable;
    }

    /** Returns the last lines that the tool has printed, which are untrusted. */
    public String output() {
        return output;
    }

    /** Returns whether the cause is a missing tool or an unreachable registry, not the project. */
    public boolean isUnavailable() {
        return isUnavailable;
    }
}
