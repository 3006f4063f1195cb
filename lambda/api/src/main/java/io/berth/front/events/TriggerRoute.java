package io.berth.front.events;

import io.berth.concurrent.TenantPool;
import io.berth.events.Broker;
import io.berth.events.EventClient;
import io.berth.events.Mapping;
import io.berth.events.MappingInfo;
import io.berth.events.Page;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.front.control.StoreErrors;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists a tenant's schedules and event source mappings for the web console. It omits a schedule's
 * input and a mapping's filters, into which a template may have put a parameter's value.
 */
final class TriggerRoute {
    private static final int THREADS = 2;
    private static final int MOST_PAGES = 4;

    private final EventClient store;

    /** {@code isCut} tells that the tenant has more schedules. */
    record Triggers(boolean isCut, List<ScheduleRow> schedules, List<MappingRow> mappings) {}

    /** See {@link ScheduleInfo}. {@code nextMs} is 0 if no further time is due. */
    record ScheduleRow(
            String name,
            String function,
            String expression,
            String zone,
            boolean isEnabled,
            long nextMs,
            long lastMs,
            long missed) {}

    /** See {@link MappingInfo}. {@code source} is the name of the queue or the topic. */
    record MappingRow(
            String id,
            String function,
            Broker.Kind kind,
            String source,
            int batchSize,
            boolean isEnabled,
            String problem,
            long processed,
            long failed) {}

    TriggerRoute(final EventClient store) {
        this.store = store;
    }

    void addTo(final Routes routes) {
        final TenantPool threads = new TenantPool("berth-front-triggers", THREADS);
        routes.addBlocking("GET", "/page/triggers", threads::of, StoreErrors.reported(this::get))
                .forPage();
    }

    private Response get(final Request request) {
        final Triggers triggers =
                StoreErrors.ifStoreExists(() -> read(request.tenant()))
                        .orElse(new Triggers(false, List.of(), List.of()));
        return Response.json(200, triggers).header("Cache-Control", "no-store");
    }

    private Triggers read(final String tenant) {
        final List<ScheduleRow> schedules = new ArrayList<>();
        String cursor = "";
        int pages = 0;
        do {
            final Page<ScheduleInfo> page = store.schedules(tenant, "", cursor, Page.MAX_ITEMS);
            page.items().stream()
                    .filter(info -> !info.schedule().provisions())
                    .forEach(schedule -> schedules.add(rowOf(schedule)));
            cursor = page.next();
        } while (!cursor.isEmpty() && ++pages < MOST_PAGES);
        return new Triggers(
                !cursor.isEmpty(),
                schedules,
                store.sources().mappings(tenant).stream().map(TriggerRoute::rowOf).toList());
    }

    private static ScheduleRow rowOf(final ScheduleInfo info) {
        final Schedule schedule = info.schedule();
        return new ScheduleRow(
                schedule.group().equals(Schedule.DEFAULT_GROUP)
                        ? schedule.name()
                        : schedule.group() + '/' + schedule.name(),
                schedule.target().qualifiedName(),
                schedule.expression(),
                schedule.zone(),
                schedule.enabled(),
                info.nextMs() == ScheduleInfo.NEVER ? 0 : info.nextMs(),
                info.lastMs(),
                info.missed());
    }

    private static MappingRow rowOf(final MappingInfo info) {
        final Mapping mapping = info.mapping();
        final Mapping.Source source = mapping.source();
        return new MappingRow(
                mapping.id().toString(),
                mapping.target().qualifiedName(),
                source.kind(),
                source.kind() == Broker.Kind.SQS ? source.queue().name() : source.topic(),
                mapping.batching().size(),
                mapping.enabled(),
                info.problem(),
                info.processed(),
                info.failed());
    }
}
