package io.berth.server;

import java.lang.System.Logger.Level;
import java.util.function.Consumer;

/**
 * Passes a worker's lines to the program's logging, and keeps the last warning for an error
 * message.
 */
final class ServerLog implements Consumer<String> {
    static final System.Logger LOGGER = System.getLogger("io.berth.server");

    private final String name;
    private volatile String lastWarning = "";

    ServerLog(final String name) {
        this.name = name;
    }

    @Override
    public void accept(final String line) {
        final boolean isWarning =
                line.matches(
                        "(?s)(warning|error|(balancer: )?refused|waits for).*|.* did not start: .*");
        if (isWarning) {
            lastWarning = line;
        }
        LOGGER.log(isWarning ? Level.WARNING : Level.INFO, name + ": " + line);
    }

    String lastWarningOr(final String otherwise) {
        final String line = lastWarning;
        return line.isEmpty() ? otherwise : line;
    }
}
