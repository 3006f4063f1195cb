package io.berth.worker;

import java.util.function.Consumer;
import org.agrona.ErrorHandler;

/** Logs the first line of each error, and suppresses consecutive duplicates. */
final class RepeatsLeftOut implements ErrorHandler {
    private final Consumer<String> log;
    private String last = "";

    RepeatsLeftOut(final Consumer<String> log) {
        this.log = log;
    }

    @Override
    public void onError(final Throwable problem) {
        final String text = String.valueOf(problem.getMessage());
        final int end = text.indexOf('\n');
        accept(end < 0 ? text : text.substring(0, end));
    }

    /** Logs a line unless it differs from the previous line only in its numbers. */
    void accept(final String line) {
        final String kind = line.replaceAll("\\d+", "#");
        if (!kind.equals(last)) {
            last = kind;
            log.accept("balancer: " + line);
        }
    }
}
