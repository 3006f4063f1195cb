package io.berth.ops.events;

import io.berth.client.ClusterHandle;
import io.berth.errors.Failure;
import io.berth.events.EventClient;
import io.berth.events.EventStoreException;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.ReportText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.Mixin;

/** A command that sends requests to the event store. */
abstract class StoreCommand extends ReportingCommand {
    @Mixin ConnectOptions connection;

    private EventClient client;

    /** Validates the options, sends the requests, prints the result and returns the report. */
    abstract Map<String, ?> ask();

    @Override
    protected final boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected final void execute() {
        try {
            writeJson(Checks.valid(this::ask));
        } catch (final EventStoreException ex) {
            throw new Failure(
                    ex.getMessage()
                            + (ex.outcome() == Outcome.UNKNOWN
                                    ? "; the request may have taken effect"
                                    : ""),
                    ex);
        }
    }

    /** Returns a client of the event store. An unusable key file fails here. */
    static EventClient clientOf(final ConnectOptions connection) {
        final ClusterHandle cluster = connection.handle();
        Checks.valid(cluster::identity);
        return new EventClient(cluster, connection.timeout());
    }

    final EventClient store() {
        if (client == null) {
            client = clientOf(connection);
        }
        return client;
    }

    /** Like {@link #store}, but first prints which cluster is changed. */
    final EventClient storeToChange() {
        nameCell(connection.name());
        return store();
    }

    /** Prints a flat report and returns it. */
    final Map<String, Object> show(final Map<String, Object> report) {
        final Map<String, Object> printable = new LinkedHashMap<>(report);
        printable.replaceAll((key, value) -> EventReports.text(value));
        ReportText.print(printable, out);
        return report;
    }

    /** Reads a list page by page, until it ends or {@code limit} items are read. */
    static <T> List<T> read(final Function<String, Page<T>> pages, final long limit) {
        return Page.all(pages).limit(limit).toList();
    }
}
