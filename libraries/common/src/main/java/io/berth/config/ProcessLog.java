package io.berth.config;

import java.io.PrintStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.function.Consumer;

/**
 * The thread-safe log of a node or worker. Each event is one line with a UTC timestamp and the
 * process name, as in {@code 2026-03-01T09:05:07.042Z berth node 0: leads in term 7}.
 */
public final class ProcessLog implements Consumer<String> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    private final PrintStream stream;
    private final String process;

    /** {@code process} is the name shown in each line, such as {@code berth node 0}. */
    public ProcessLog(final PrintStream stream, final String process) {
        this.stream = stream;
        this.process = process;
    }

    /** Formats a timestamp as all of Berth's logs do. */
    public static String time(final Instant instant) {
        return TIME.format(instant);
    }

    /** Writes the text as one line, replacing any line breaks in it. */
    @Override
    public void accept(final String text) {
        final String line = text.strip().replaceAll("\\s*\\R\\s*", " | ");
        stream.println(time(Instant.now()) + " " + process + ": " + line);
    }
}
