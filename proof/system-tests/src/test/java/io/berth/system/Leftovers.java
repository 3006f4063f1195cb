package io.berth.system;

import static io.berth.system.TestCluster.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.TenantInfo;
import io.berth.events.Counts;
import io.berth.events.EventClient;
import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.MappingInfo;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.QueueInfo;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.SourceClient;
import io.berth.events.StoreInfo;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalProcess;
import io.berth.schemas.protocol.KeyRole;
import io.berth.testing.Berth;
import io.berth.wire.AccessList;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Returns a shared cluster to the state in which this object first saw it. */
final class Leftovers {
    /** Classes may change the limits of any other tenant, whose name is then their own. */
    private static final List<String> SHARED_TENANTS = List.of("default", TestCluster.TENANT);

    private final TestCluster cluster;
    private final Berth berth;
    private final Map<String, Object> processes;
    private final Map<String, Object> settings;

    Leftovers(final TestCluster cluster) {
        this.cluster = cluster;
        berth = cluster.berth();
        SHARED_TENANTS.forEach(tenant -> berth.ok("tenants set --weight 1", tenant));
        processes = processes();
        settings = settings();
    }

    /** Removes what tenants own. Fails on open calls, changed settings or a process that exited. */
    void removeOrFail() throws IOException {
        assertUnchanged(processes, processes());
        assertUnchanged(settings, settings());
        final List<String> tenants = cluster.ask(operator -> operator.tenantsOr(null));
        tenants.forEach(this::removeTriggers);
        cluster.await("the events to be cancelled", this::cancelEvents);
        cluster.awaitNothingHeld();
        for (final String tenant : tenants) {
            removeResources(tenant);
        }
        final AdminSession operator = cluster.newOperator();
        assertEquals(List.of(), operator.listFunctions());
        cluster.await(
                "the sandboxes to stop", () -> operator.listWorkers().get(0).sandboxes() == 0);
    }

    private void removeTriggers(final String tenant) {
        final EventClient store = cluster.store();
        for (final MappingInfo info : store.sources().mappings(tenant)) {
            assertEquals(Outcome.OK, store.sources().deleteMapping(tenant, info.mapping().id()));
        }
        for (final ScheduleInfo info : store.schedules(tenant, "", "", Page.MAX_ITEMS).items()) {
            final Schedule one = info.schedule();
            assertEquals(Outcome.OK, store.deleteSchedule(tenant, one.group(), one.name()));
        }
    }

    /** Cancels the waiting events, and returns whether none is left that waits or runs. */
    private boolean cancelEvents() {
        final EventClient store = cluster.store();
        for (final QueueInfo queue : store.queues("", "").items()) {
            final Page<EventInfo> waiting =
                    store.list(
                            queue.tenant(),
                            queue.function(),
                            EventState.WAITING,
                            "",
                            Page.MAX_ITEMS);
            if (!waiting.items().isEmpty()) {
                store.cancel(queue.tenant(), waiting.items().stream().map(EventInfo::id).toList());
            }
        }
        final Counts counts = store.status().counts();
        return counts.waiting() + counts.running() == 0;
    }

    private void removeResources(final String tenant) throws IOException {
        final Berth owner = berth.with("--tenant", tenant);
        for (final String name : list(owner, "apps").findValuesAsText("application")) {
            owner.ok("apps delete", name);
        }
        cluster.newOperator().sites().change(tenant, "leftovers", Map::clear);
        for (final FunctionInfo info : cluster.operator().listFunctions()) {
            final FunctionSettings function = info.settings();
            // Versions are listed too, and go with their function.
            if (function.tenant().equals(tenant) && !function.name().contains(":")) {
                owner.ok("functions delete", function.name());
            }
        }
        for (final String name : list(owner, "secrets").findValuesAsText("name")) {
            owner.ok("secrets delete", name);
        }
        for (final JsonNode layer : list(owner, "layers").required("layers")) {
            owner.ok("layers delete", layer.get("name").asText() + ':' + layer.get("version"));
        }
        final SourceClient sources = cluster.store().sources();
        sources.brokers(tenant)
                .forEach(broker -> assertEquals(Outcome.OK, sources.deleteBroker(broker.name())));
    }

    private static JsonNode list(final Berth owner, final String kind) {
        return parse(owner.ok(kind + " list --json=-"));
    }

    private Map<String, Object> processes() {
        return cluster.local()
                .processes()
                .collect(
                        Collectors.toMap(
                                LocalProcess::name,
                                one -> List.of(one.identity(), one.isRunning())));
    }

    private Map<String, Object> settings() {
        final AdminSession operator = cluster.newOperator();
        final AccessList keys = operator.listKeys().list();
        final StoreInfo store = cluster.store().status();
        final Map<String, Object> all = new TreeMap<>();
        all.put("the policy", operator.policy());
        all.put("the need for keys", keys.isRequired());
        // A node enrols its key some time after its start.
        all.put("the keys", keys.grants().stream().filter(g -> g.role() != KeyRole.NODE).toList());
        all.put("the worker's state", operator.listWorkers().get(0).state());
        all.put("the event store", List.of(store.limits(), store.paused()));
        for (final TenantInfo tenant : operator.listTenants()) {
            if (SHARED_TENANTS.contains(tenant.name())) {
                all.put(
                        "tenant " + tenant.name(),
                        List.of(
                                tenant.concurrencyLimit(),
                                tenant.weight(),
                                tenant.maxQueued(),
                                tenant.quotas(),
                                tenant.requiresMicroVms()));
            }
        }
        return all;
    }

    private static void assertUnchanged(
            final Map<String, Object> before, final Map<String, Object> now) {
        before.forEach(
                (name, value) ->
                        assertEquals(
                                value, now.get(name), "the class has changed or stopped " + name));
    }
}
