package io.berth.ops.events;

import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.Page;
import io.berth.events.QueueInfo;
import io.berth.events.StoreInfo;
import io.berth.events.Target;
import io.berth.ops.cli.Checks;
import io.berth.ops.output.Choices;
import io.berth.ops.output.TextTable;
import io.berth.text.PlainText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = {
            "Lists the queues of all functions, or the events of one.",
            "Without NAME and --tenant, it covers all tenants and needs an operator's key."
        })
final class ListCommand extends TenantCommand {
    private static final int DEFAULT_LIMIT = 100;
    private static final int ERROR_WIDTH = 160;

    @Parameters(arity = "0..1", paramLabel = "NAME", description = FUNCTION_HELP)
    private String function;

    @Option(
            names = "--state",
            paramLabel = "STATE",
            description = "Only events in this state: waiting, running, done, failed or cancelled.")
    private EventState state;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description =
                    "Maximum number of events in each state, oldest first (default: "
                            + DEFAULT_LIMIT
                            + ").")
    private Integer limit;

    @Override
    Map<String, ?> ask() {
        Checks.range("--limit", limit, 1, 100_000);
        Checks.check(
                function != null || state == null && limit == null,
                "--state and --limit need the name of a function");
        return function == null ? listQueues() : listEvents(queueOf(function));
    }

    private Map<String, ?> listQueues() {
        final Map<String, Object> report = new LinkedHashMap<>();
        if (givenTenant == null) {
            final StoreInfo info = store().status();
            out.println("event store: " + EventReports.summary(info));
            report.put("store", EventReports.of(info));
        }
        final List<QueueInfo> queues = queues(givenTenant == null ? "" : tenant());
        report.put("queues", queues.stream().map(EventReports::of).toList());
        if (queues.isEmpty()) {
            out.println("no function has events");
            return report;
        }
        TextTable.of(queues)
                .column(
                        "FUNCTION",
                        queue -> EventReports.text(queue.tenant() + '/' + queue.function()))
                .column("WAITING", queue -> queue.counts().waiting())
                .column("RUNNING", queue -> queue.counts().running())
                .column("DONE", queue -> queue.counts().done())
                .column("FAILED", queue -> queue.counts().failed())
                .column("CANCELLED", queue -> queue.counts().cancelled())
                .column("OVERDUE", queue -> duration(queue.overdueMs()))
                .column("PAUSED", queue -> queue.paused() ? "yes" : "no")
                .print(out);
        return report;
    }

    private Map<String, ?> listEvents(final Target target) {
        final int most = limit == null ? DEFAULT_LIMIT : limit;
        final int pageSize = Math.min(most + 1, Page.MAX_ITEMS);
        final List<EventInfo> events = new ArrayList<>();
        boolean hasMore = false;
        for (final EventState listed :
                state == null ? List.of(EventState.values()) : List.of(state)) {
            final List<EventInfo> found =
                    read(
                            cursor ->
                                    store().list(
                                                    target.tenant(),
                                                    target.function(),
                                                    listed,
                                                    cursor,
                                                    pageSize),
                            most + 1);
            hasMore |= found.size() > most;
            found.stream().limit(most).forEach(events::add);
        }
        if (events.isEmpty()) {
            out.println(
                    EventReports.title(target)
                            + " has no "
                            + (state == null ? "" : Choices.nameOf(state) + " ")
                            + "events");
        } else {
            TextTable.of(events)
                    .column("ID", EventInfo::id)
                    .column("STATE", event -> Choices.nameOf(event.state()))
                    .column("RUNS", EventInfo::runs)
                    .column("ACCEPTED", event -> EventReports.time(event.acceptedAtMs()))
                    .column(
                            "DUE IN",
                            event ->
                                    duration(
                                            event.state() == EventState.WAITING
                                                    ? event.dueInMs()
                                                    : 0))
                    .column("RESULT", ListCommand::result)
                    .print(out);
        }
        if (hasMore) {
            out.println("there are more; --limit shows them");
        }
        return Map.of("events", events.stream().map(EventReports::of).toList(), "more", hasMore);
    }

    private static String result(final EventInfo event) {
        final String text =
                EventReports.text(event.condition() + ' ' + ErrorText.of(event.error())).strip();
        return text.length() > ERROR_WIDTH ? text.substring(0, ERROR_WIDTH) + "..." : text;
    }

    private static String duration(final long ms) {
        return ms > 0 ? PlainText.duration(TimeUnit.MILLISECONDS.toNanos(ms)) : "-";
    }
}
