package io.berth.simulation.model;

/** Thrown when a checker detects a violated invariant. */
public final class CheckFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CheckFailure(final String message) {
        super(message);
    }
}
