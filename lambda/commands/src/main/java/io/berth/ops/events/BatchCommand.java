package io.berth.ops.events;

import io.berth.errors.Failure;
import io.berth.events.Counts;
import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.QueueInfo;
import io.berth.events.Target;
import io.berth.ops.cli.Checks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the events with the given IDs, or all of a function's events in one state. */
abstract class BatchCommand extends TenantCommand {
    @Parameters(arity = "0..*", paramLabel = "ID", description = "The events' IDs.")
    private List<String> ids = new ArrayList<>();

    @Option(
            names = "--function",
            paramLabel = "NAME",
            description =
                    "Instead of IDs: all such events of this function, as NAME or TENANT/NAME.")
    private String function;

    private final String participle;

    private final Map<String, String> unchanged = new LinkedHashMap<>();
    private long changed;

    BatchCommand(final String participle) {
        this.participle = participle;
    }

    /** Returns the state that {@code --function} selects: WAITING or FAILED. */
    abstract EventState state();

    abstract List<Outcome> change(String tenant, List<UUID> batch);

    /** Returns why the store has refused to change this event. */
    abstract String conflict(String tenant, UUID id);

    @Override
    final Map<String, ?> ask() {
        Checks.check(
                ids.isEmpty() != (function == null),
                "give either the IDs of events or --function NAME");
        final List<UUID> named = ids.stream().map(TenantCommand::eventId).distinct().toList();
        final Target target = function == null ? null : queueOf(function);
        nameCell(connection.name());
        try {
            if (target != null) {
                changeAll(target);
            }
            for (int from = 0; from < named.size(); from += Page.MAX_ITEMS) {
                apply(tenant(), named.subList(from, Math.min(named.size(), from + Page.MAX_ITEMS)));
            }
        } finally {
            out.println(participle + " " + changed + (changed == 1 ? " event" : " events"));
        }
        unchanged.forEach((id, reason) -> output.tell(id + ": " + reason));
        final Map<String, ?> report = Map.of(participle, changed, "unchanged", unchanged);
        if (!unchanged.isEmpty()) {
            writeJson(report);
            throw new Failure(unchanged.size() + " event(s) could not be " + participle);
        }
        return report;
    }

    /** Stops at the initial count, because events may arrive or fail again as fast as they go. */
    private void changeAll(final Target target) {
        long left =
                queues(target.tenant()).stream()
                        .filter(queue -> queue.function().equals(target.function()))
                        .map(QueueInfo::counts)
                        .mapToLong(state() == EventState.FAILED ? Counts::failed : Counts::waiting)
                        .sum();
        String cursor = "";
        while (left > 0) {
            final Page<EventInfo> page =
                    store().list(
                                    target.tenant(),
                                    target.function(),
                                    state(),
                                    cursor,
                                    (int) Math.min(left, Page.MAX_ITEMS));
            if (!page.items().isEmpty()) {
                apply(target.tenant(), page.items().stream().map(EventInfo::id).toList());
            }
            cursor = page.next();
            left = cursor.isEmpty() ? 0 : left - page.items().size();
        }
    }

    private void apply(final String tenant, final List<UUID> batch) {
        final List<Outcome> outcomes = change(tenant, batch);
        for (int i = 0; i < batch.size(); i++) {
            final String id = batch.get(i).toString();
            switch (outcomes.get(i)) {
                case OK, DUPLICATE -> changed++;
                case CONFLICT -> unchanged.put(id, conflict(tenant, batch.get(i)));
                case NOT_FOUND -> unchanged.put(id, "tenant " + tenant + " has no such event");
                case TENANT_FULL ->
                        unchanged.put(
                                id,
                                "the tenant is far above its quota; cancel events, or see 'berth events limits'");
                default -> unchanged.put(id, outcomes.get(i).name());
            }
        }
    }

    @Command(name = "replay", description = "Runs failed events again, with all their retries.")
    static final class Replay extends BatchCommand {
        Replay() {
            super("replayed");
        }

        @Override
        String conflict(final String tenant, final UUID id) {
            return store().find(tenant, id).filter(event -> event.state() == state()).isPresent()
                    ? "its Kafka record was too large to keep; read the record from its topic, and cancel this event"
                    : "only a failed event can be replayed";
        }

        @Override
        EventState state() {
            return EventState.FAILED;
        }

        @Override
        List<Outcome> change(final String tenant, final List<UUID> batch) {
            return store().replay(tenant, batch);
        }
    }

    @Command(
            name = "cancel",
            description = "Cancels waiting or failed events, and deletes their payloads.")
    static final class Cancel extends BatchCommand {
        @Option(
                names = "--failed",
                description =
                        "With --function: cancel its failed events instead of its waiting ones.")
        private boolean failed;

        Cancel() {
            super("cancelled");
        }

        @Override
        String conflict(final String tenant, final UUID id) {
            return "only a waiting or failed event can be cancelled";
        }

        @Override
        EventState state() {
            return failed ? EventState.FAILED : EventState.WAITING;
        }

        @Override
        List<Outcome> change(final String tenant, final List<UUID> batch) {
            return store().cancel(tenant, batch);
        }
    }
}
