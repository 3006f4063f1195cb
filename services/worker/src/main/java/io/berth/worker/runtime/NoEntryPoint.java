package io.berth.worker.runtime;

/** Thrown if a function's code has no usable entry point, so that a retry cannot help. */
public final class NoEntryPoint extends Exception {
    NoEntryPoint(final String message) {
        super("Runtime.InvalidEntrypoint: " + message);
    }
}
