package io.berth.simulation.model;

/** Thrown when a checker detects a violated invariant. */
public final class CheckFailure extends RuntimeException {

    public CheckFailure(final String message) {
        super(message);
    }
}
