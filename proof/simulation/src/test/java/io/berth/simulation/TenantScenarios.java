package io.berth.simulation;

import static io.berth.simulation.LoadScene.FUNCTION;
import static io.berth.simulation.LoadScene.OTHER;
import static io.berth.simulation.LoadScene.expect;
import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.workload.FunctionCatalog;
import io.berth.simulation.workload.Workload;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Directed histories about the fair shares and memory quotas of tenants (rules 60 and 61). */
final class TenantScenarios {
    static final Map<String, Consumer<TenantScenarios>> ALL =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry("a burst beside a steady tenant", TenantScenarios::steady),
                            Map.entry(
                                    "a burst beside a steady tenant that books",
                                    TenantScenarios::booked),
                            Map.entry(
                                    "a burst beside overlapping calls",
                                    TenantScenarios::overlapping),
                            Map.entry("a burst at a memory quota", TenantScenarios::quota),
                            Map.entry(
                                    "a booking that fills a memory quota",
                                    TenantScenarios::bookedQuota),
                            Map.entry("a cold tenant during a burst", TenantScenarios::cold),
                            Map.entry(
                                    "a burst beside a tenant that has stopped",
                                    TenantScenarios::stopped),
                            Map.entry(
                                    "a function that needs a whole worker",
                                    TenantScenarios::wholeWorker)));

    /** Another function of the same tenant as {@link LoadScene#FUNCTION}. */
    private static final String SIBLING = "f3";

    private static final int WORKER_MB = 4_096;
    private static final int QUARTER_MB = WORKER_MB / 4;
    private static final long LONG_NS = 12 * SECOND;

    private final Tampering tampering;
    private LoadScene scene;

    TenantScenarios(final Tampering tampering) {
        this.tampering = tampering;
    }

    /** Null before a history has begun. */
    Scenario scenario() {
        return scene == null ? null : scene.scenario;
    }

    void run(final String name) {
        ALL.get(name).accept(this);
        scene.stopCalling();
        scene.scenario.finish();
    }

    private void begin(final boolean bookings) {
        scene = new LoadScene(Scenario.quiet(0, 0).withBookings(bookings), 40, tampering, 8_000);
        create(FUNCTION, QUARTER_MB, 20 * MS);
        create(OTHER, QUARTER_MB, LONG_NS);
    }

    private void create(final String name, final int memoryMb, final long runNs) {
        // Calls with a timeout above a minute do not book.
        final long timeoutNs = (runNs < LONG_NS ? 30 : 90) * SECOND;
        scene.world.operator.createFunction(
                new FunctionSettings(
                        FunctionCatalog.tenantOf(name),
                        name,
                        SandboxKind.SYNTHETIC,
                        "",
                        timeoutNs,
                        120 * SECOND,
                        20 * MS,
                        memoryMb,
                        FunctionSettings.NONE_RESERVED,
                        100));
        scene.waits(name, runNs);
        scene.pass(100 * MS);
    }

    private void burst() {
        for (int i = 0; i < 6; i++) {
            scene.call(1, OTHER);
        }
        scene.pass(250 * MS);
    }

    private void expectRuns(final SimulatedCall call, final long withinNs, final String otherwise) {
        scene.expectWithin(withinNs, () -> Scenario.ran(call), otherwise);
    }

    private void steady() {
        begin(false);
        expectRuns(scene.call(0, FUNCTION), SECOND, "the first call does not run");
        burst();
        for (int i = 0; i < 12; i++) {
            expectRuns(
                    scene.call(0, FUNCTION), 60 * MS, "a burst delays a tenant within its share");
            scene.pass(230 * MS);
        }
    }

    private void booked() {
        begin(true);
        scene.keepBusy(0, FUNCTION, 1, 500 * MS);
        expect(
                scene.scenario.logged("invoke") < scene.calls.size() / 2,
                "the tenant does not book");
        burst();
        scene.pass(SECOND);
        expect(
                scene.scenario.said("recallBooking") == 0,
                "a burst recalls a booking of a tenant within its share");
    }

    private void overlapping() {
        begin(false);
        expectRuns(scene.call(0, FUNCTION), SECOND, "the first call does not run");
        burst();
        for (int i = 0; i < 12; i++) {
            scene.call(0, FUNCTION);
            expectRuns(
                    scene.call(0, FUNCTION),
                    120 * MS,
                    "a tenant within its share waits for its turn");
            scene.pass(200 * MS);
        }
    }

    private void cold() {
        begin(false);
        burst();
        expectRuns(
                scene.call(0, FUNCTION),
                2 * LONG_NS + SECOND,
                "a tenant within its fair share gets no room");
    }

    private void stopped() {
        begin(false);
        scene.keepBusy(0, FUNCTION, 2, 500 * MS);
        scene.stopCalling();
        burst();
        expect(scene.worker(0).runs().size() == 2, "a burst takes sandboxes that were just in use");
        scene.expectWithin(
                6_500 * MS,
                () -> scene.worker(0).runs().size() == 3,
                "a spare sandbox stays for a tenant that has stopped calling");
    }

    private void wholeWorker() {
        begin(false);
        create(OTHER, WORKER_MB, 20 * MS);
        scene.mayWait = true;
        scene.world.operator.setTenant(
                FunctionCatalog.tenantOf(FUNCTION), new Workload.TenantLimits(2, 1, 100));
        scene.keepBusy(0, FUNCTION, 6, 500 * MS);
        expectRuns(
                scene.call(1, OTHER), 2 * SECOND, "a large function starves beside kept sandboxes");
    }

    private void limitMemory(final int quotaMb) {
        scene.world.operator.setTenant(
                FunctionCatalog.tenantOf(FUNCTION),
                new Workload.TenantLimits(100, 1, 100),
                quotaMb);
        scene.pass(100 * MS);
    }

    private void quota() {
        begin(false);
        create(SIBLING, 2 * QUARTER_MB, 20 * MS);
        limitMemory(2 * QUARTER_MB);
        scene.keepBusy(0, FUNCTION, 6, 500 * MS);
        scene.expectAllRan();
        scene.pass(100 * MS);
        expectRuns(scene.call(0, SIBLING), 500 * MS, "idle sandboxes keep a call from the quota");
        scene.pass(200 * MS);
        limitMemory(QUARTER_MB);
        scene.expectWithin(
                500 * MS,
                () -> scene.sandboxes() == 0,
                "idle sandboxes stay above a lowered quota");
    }

    private void bookedQuota() {
        begin(true);
        create(SIBLING, QUARTER_MB, 20 * MS);
        limitMemory(QUARTER_MB);
        scene.keepBusy(0, FUNCTION, 1, 500 * MS);
        expectRuns(scene.call(1, SIBLING), 500 * MS, "a booking keeps a call from the quota");
    }
}
