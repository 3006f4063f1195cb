package io.berth.worker.runtime;

/**
 * Thrown if a function's code has no entry point that this worker can use, so that a retry cannot
 * help.
 */
public final class NoEntryPoint extends Exception {
    NoEntryPoint(final String message) {
        this("Runtime.InvalidEntrypoint", message);
    }

    NoEntryPoint(final String errorType, final String message) {
        super(errorType + ": " + message);
    }
}
