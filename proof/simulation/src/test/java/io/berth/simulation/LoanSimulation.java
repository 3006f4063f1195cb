package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.client.loans.PoolLane;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.OperatorRequests.DeleteFunction;
import io.berth.placement.message.OperatorRequests.SetTenant;
import io.berth.placement.message.ServerRequests.ApplyPool;
import io.berth.placement.message.ServerRequests.ChangeServer;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.ServerTable;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.ServerAction;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.view.StateView;
import io.berth.simulation.workload.FunctionCatalog;
import io.berth.wire.PassThrough;
import io.berth.wire.PoolSettings;
import io.berth.wire.ServerLimits;
import io.berth.wire.StickyKey;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A seed with routing in which the clients are also front ends (rule 76). They borrow the slots of
 * one more function, which they call through seats as well. The checkers of the Raft log know
 * nothing of loans, so this class has its own checks instead. In every third seed the function is a
 * pool with teams and models (rule 77).
 */
public final class LoanSimulation {
    private static final String TENANT = "t2";
    private static final String NAME = "g2";
    private static final String FUNCTION = TENANT + "/" + NAME;

    /** The most slots of each server. Only the last one is ever made smaller. */
    private static final int[] SLOTS = {1, 2, 6};

    private static final List<String> URLS =
            IntStream.range(0, SLOTS.length)
                    .mapToObj(i -> SimulatedServers.urlOf(NAME, i))
                    .toList();
    private static final List<String> MODELS = List.of("x", "y", "x y");
    private static final List<PoolSettings.Team> TEAMS =
            List.of(
                    new PoolSettings.Team("open", 0, 1, 1),
                    new PoolSettings.Team("limited", 2, 3, 1),
                    new PoolSettings.Team("urgent", 0, 1, 0));
    private static final long TICK_NS = 2 * MS;
    private static final long ACTIVE_NS = 40 * SECOND;
    private static final long QUIET_NS = 240 * SECOND;

    private final Simulation simulation;
    private final World world;
    private final SimulationRandom random;
    private final List<SimulatedFrontEnd> frontEnds;
    private final Map<String, Integer> outcomes = new TreeMap<>();
    private final boolean isPool;
    private StateView view = StateView.EMPTY;
    private boolean isActive = true;

    private LoanSimulation(final long seed) {
        isPool = seed % 3 == 0;
        // Seeds with CPUs have clients of an older release, which cannot borrow.
        final SimulationSettings settings =
                SimulationSettings.withSeed(seed)
                        .withCpus(false)
                        .withRouting(true)
                        .withOutages(seed % 2 == 0);
        simulation =
                new Simulation(
                        seed % 8 == 3 ? settings.withRestores() : settings,
                        new Tampering() {
                            @Override
                            public boolean asksOnlyTheHistory() {
                                return true;
                            }
                        });
        world = simulation.world();
        random = world.random("loans");
        frontEnds =
                world.clients.stream()
                        .map(one -> new SimulatedFrontEnd(world, one, outcomes))
                        .toList();
        world.checker.ignoreTheLog();
        world.heart.observe(
                (entry, outputs, after) -> {
                    view = after;
                    if (view.unserved() != null && !world.checker.wasRestored()) {
                        throw new CheckFailure("a call waits in vain: " + view.unserved());
                    }
                });
    }

    /** Runs a seed, and returns how many requests have had each outcome. */
    public static Map<String, Integer> run(final long seed) {
        final LoanSimulation loans = new LoanSimulation(seed);
        try {
            return loans.run();
        } catch (final RuntimeException | AssertionError e) {
            throw loans.simulation.failure(e);
        }
    }

    private Map<String, Integer> run() {
        simulation.begin();
        simulation.startFaults();
        repair();
        tick();
        simulation.pass(ACTIVE_NS);
        isActive = false;
        simulation.quieten();
        await(
                () ->
                        state().borrowers.size() == 0
                                && frontEnds.stream().allMatch(one -> one.open() == 0),
                QUIET_NS,
                "every borrower to end");
        if (world.heart.featureLevel() >= ServerLimits.POOL_LEVEL) {
            checkThatNoSlotIsLost();
        }
        return outcomes;
    }

    private PlacementState state() {
        return world.heart.state();
    }

    private void await(final BooleanSupplier condition, final long withinNs, final String what) {
        simulation.until(condition, world.time.nowNs() + withinNs, what);
    }

    /** One front end must get all slots at once, and return them long before they would expire. */
    private void checkThatNoSlotIsLost() {
        final SimulatedFrontEnd last = frontEnds.get(0);
        final int slots = IntStream.of(SLOTS).sum();
        final long untilNs = world.time.nowNs() + QUIET_NS;
        while (URLS.stream().mapToInt(last::requestsAt).sum() < slots) {
            if (world.time.nowNs() > untilNs) {
                throw new CheckFailure(
                        "a slot stays lost: " + outcomes + ", " + view.routing().servers());
            }
            world.operator.say(
                    (session, id) -> new SetTenant(session, id, TENANT, 10_000, 1, 1_000));
            // Their sandboxes may fill the workers, which could then check no server.
            for (final String other : world.functions.names()) {
                world.operator.say(
                        (session, id) ->
                                new DeleteFunction(
                                        session, id, FunctionCatalog.tenantOf(other), other));
            }
            repair();
            while (last.isAwake() && last.open() < slots) {
                last.request(
                        isPool
                                ? new PoolLane(FUNCTION, "open", ServerLimits.ANY_MODEL)
                                : PoolLane.of(FUNCTION),
                        0,
                        true,
                        5 * SECOND);
            }
            simulation.pass(SECOND);
        }
        await(() -> last.open() == 0, 10 * SECOND, "the last requests to end");
        await(() -> lent() == 0, 4 * SECOND, "idle slots to be returned");
        await(() -> state().borrowers.size() == 0, QUIET_NS, "an idle front end to fall silent");
    }

    private int lent() {
        final ServerTable servers = state().servers;
        return IntStream.range(0, servers.highWater())
                .filter(servers::isLive)
                .map(one -> servers.get(one, ServerTable.LENT))
                .sum();
    }

    private void tick() {
        for (final SimulatedFrontEnd frontEnd : frontEnds) {
            frontEnd.tick(isActive);
            if (isActive && frontEnd.isAwake()) {
                act(frontEnd);
            }
        }
        if (isActive && random.perMille(2)) {
            operate();
        }
        for (int i = 0; i < SLOTS.length && !world.checker.wasRestored(); i++) {
            long requests = world.servers.requestsAt(URLS.get(i));
            for (final SimulatedFrontEnd frontEnd : frontEnds) {
                requests += frontEnd.requestsAt(URLS.get(i));
            }
            if (requests > SLOTS[i]) {
                throw new CheckFailure(URLS.get(i) + " has more requests than slots: " + requests);
            }
        }
        if (isPool && !world.checker.wasRestored()) {
            checkTeamsAndModels();
        }
        world.time.after(TICK_NS, this::tick);
    }

    private void checkTeamsAndModels() {
        int limited = 0;
        for (int i = 0; i < SLOTS.length; i++) {
            final String models = MODELS.get(i) + ServerLimits.ANY_MODEL;
            for (final SimulatedFrontEnd frontEnd : frontEnds) {
                limited += frontEnd.requestsAt(URLS.get(i), lane -> lane.team().equals("limited"));
                if (frontEnd.requestsAt(URLS.get(i), lane -> !models.contains(lane.model())) > 0) {
                    throw new CheckFailure(
                            URLS.get(i) + " has a request for a model that it lacks");
                }
            }
        }
        if (limited > TEAMS.get(1).slots()) {
            throw new CheckFailure("a team has more requests than its limit: " + limited);
        }
    }

    /** Busy and calm periods alternate, so that slots are both kept and contended. */
    private void act(final SimulatedFrontEnd frontEnd) {
        final boolean isBusy = world.time.nowNs() / (4 * SECOND) % 2 == 0;
        if (random.perMille(isBusy ? 25 : 3) && frontEnd.open() < 12) {
            final long longestNs =
                    random.perMille(10) ? 15 * SECOND : random.perMille(500) ? 4 * MS : 300 * MS;
            frontEnd.request(
                    isPool
                            ? new PoolLane(
                                    FUNCTION,
                                    TEAMS.get(random.below(TEAMS.size())).name(),
                                    MODELS.get(random.below(2)))
                            : PoolLane.of(FUNCTION),
                    random.perMille(300) ? StickyKey.hash("key-" + random.below(6)) : 0,
                    random.perMille(800),
                    random.between(MS, longestNs));
        } else if (random.perMille(3)) {
            frontEnd.withdrawOne();
        } else if (random.perMille(1) && random.perMille(300)) {
            frontEnd.client.call(NAME, 3 * SECOND, 0, true, false);
        }
    }

    private void operate() {
        final int server = random.below(SLOTS.length);
        switch (random.below(8)) {
            case 0 -> change(ServerAction.DRAIN, server, 0);
            case 1 -> change(ServerAction.DETACH, server, 0);
            case 2, 3 -> {
                if (isPool) {
                    apply((int) random.between(1, SLOTS[2]));
                } else {
                    change(ServerAction.ATTACH, 2, (int) random.between(1, SLOTS[2]));
                }
            }
            default -> repair();
        }
    }

    /** Creates the function and puts all its servers in service, whatever was lost before. */
    private void repair() {
        if (world.heart.featureLevel() < ServerLimits.POOL_LEVEL) {
            return;
        }
        world.operator.createFunction(
                new FunctionSettings(
                        TENANT,
                        NAME,
                        SandboxKind.SERVER,
                        PassThrough.CODE,
                        random.between(SECOND, 3 * SECOND),
                        60 * SECOND,
                        10 * MS,
                        1,
                        FunctionSettings.NONE_RESERVED,
                        20,
                        0,
                        0,
                        ""));
        if (isPool) {
            apply(SLOTS[2]);
        }
        for (int i = 0; i < SLOTS.length; i++) {
            if (!isPool) {
                change(ServerAction.ATTACH, i, SLOTS[i]);
            }
            change(ServerAction.UNDRAIN, i, 0);
        }
    }

    private void apply(final int lastSlots) {
        final List<PoolSettings.Server> servers =
                IntStream.range(0, SLOTS.length)
                        .mapToObj(
                                i ->
                                        new PoolSettings.Server(
                                                URLS.get(i),
                                                i == 1 ? "" : "/health",
                                                i == 2 ? lastSlots : SLOTS[i],
                                                1 + i,
                                                MODELS.get(i),
                                                false))
                        .toList();
        final PoolSettings pool =
                new PoolSettings(2 * SECOND, FunctionSettings.NONE_RESERVED, 20, servers, TEAMS);
        final int tenant = state().tenantsByName.getValue(TENANT);
        final String document = tenant < 0 ? "" : state().tenants.document(tenant);
        if (world.heart.featureLevel() >= ServerLimits.POOL_LEVEL) {
            world.operator.say(
                    (session, id) ->
                            new ApplyPool(session, id, pool, TENANT, NAME, document, document));
        }
    }

    private void change(final ServerAction action, final int server, final int slots) {
        if (world.heart.featureLevel() >= ServerLimits.POOL_LEVEL) {
            final String check = server == 1 ? "" : "/health";
            world.operator.say(
                    (session, id) ->
                            new ChangeServer(
                                    session,
                                    id,
                                    action,
                                    slots,
                                    TENANT,
                                    NAME,
                                    URLS.get(server),
                                    check,
                                    ""));
        }
    }
}
