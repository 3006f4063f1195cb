package io.berth.ops.logs;

import io.berth.config.ProcessLog;
import io.berth.logs.LogLine;
import io.berth.logs.search.LogPage;
import io.berth.logs.search.LogText;
import io.berth.ops.cli.Output;
import io.berth.text.PlainText;
import java.time.Instant;
import java.util.Collections;
import java.util.Set;

/** Prints function logs to standard output, and unresponsive workers to standard error. */
public final class LogPrinter {
    private final Output output;
    private final boolean isTextOnly;
    private final LogText shortener = new LogText();
    private Set<String> missing = Set.of();
    private Set<String> gone = Set.of();

    public LogPrinter(final Output output, final boolean isTextOnly) {
        this.output = output;
        this.isTextOnly = isTextOnly;
    }

    /** Prints a page, and warns about each worker that has newly stopped responding or left. */
    public void print(final LogPage page) {
        page.lines().forEach(this::print);
        page.unanswered()
                .forEach(
                        (worker, reason) -> {
                            if (!missing.contains(worker)) {
                                remark("worker " + worker + " did not answer: " + reason);
                            }
                        });
        missing = page.unanswered().keySet();
        if (!gone.containsAll(page.gone().keySet())) {
            remark(
                    "lines up to %s may be missing, because these workers have left the cluster with their logs: %s"
                            .formatted(
                                    ProcessLog.time(
                                            Instant.ofEpochMilli(
                                                    Collections.max(page.gone().values()))),
                                    String.join(", ", page.gone().keySet())));
        }
        gone = page.gone().keySet();
    }

    /** Prints a message of the command itself to standard error. */
    public void remark(final String text) {
        output.err().println("berth: " + PlainText.printable(text));
    }

    private void print(final LogLine line) {
        if (isTextOnly) {
            show(LogText.withoutColours(line.text()));
        } else {
            shortener.readable(line).forEach(text -> show(prefix(line) + text));
        }
    }

    private void show(final String text) {
        output.out().println(PlainText.printable(text.replace("\t", "    ")));
    }

    private static String prefix(final LogLine line) {
        return String.join(
                " ",
                ProcessLog.time(Instant.ofEpochMilli(line.timeMs())),
                line.worker(),
                line.function(),
                line.requestId().isEmpty() ? "-" : line.requestId(),
                "");
    }
}
