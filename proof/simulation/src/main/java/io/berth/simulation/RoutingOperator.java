package io.berth.simulation;

import io.berth.client.protocol.InvokeRequest;
import io.berth.migration.LevelRule;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.ServerRequests.ChangeServer;
import io.berth.placement.message.VersionMessages.DeployFunction;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.ServerAction;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.workload.FunctionCatalog;
import io.berth.simulation.workload.Workload;
import io.berth.wire.CallAttributes;
import io.berth.wire.StickyKey;
import io.berth.worker.protocol.ServerOffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What operators, workers and callers do about servers, sticky keys and tenant IDs (rules 72 to
 * 74).
 */
final class RoutingOperator {
    private static final int TENANT_IDS = 5;
    private static final int KEYS = 6;
    private static final List<String> WITH_SERVERS = List.of("f2", "f4");
    private static final List<ServerAction> ACTIONS =
            List.of(
                    ServerAction.ATTACH,
                    ServerAction.ATTACH,
                    ServerAction.ATTACH,
                    ServerAction.ATTACH,
                    ServerAction.DRAIN,
                    ServerAction.UNDRAIN,
                    ServerAction.UNDRAIN,
                    ServerAction.DETACH);

    private final World world;

    RoutingOperator(final World world) {
        this.world = world;
    }

    static String anyWithServers(final SimulationRandom act) {
        return WITH_SERVERS.get(act.below(WITH_SERVERS.size()));
    }

    /** Picks a function that has servers or tenant IDs. */
    static String anyRouted(final SimulationRandom act) {
        return act.perMille(600) ? anyWithServers(act) : "f0";
    }

    /**
     * Gives the call the tenant ID that its function needs, but for a few mistakes, and often a
     * key.
     */
    static void route(
            final SimulationRandom act, final SimulatedCall call, final InvokeRequest request) {
        if (FunctionCatalog.isolates(call.function) != act.perMille(10)) {
            call.tenantId = "id-" + act.below(1 + act.below(TENANT_IDS));
            request.attributes(CallAttributes.NONE.withTenantId(call.tenantId));
        }
        request.keyHash(act.perMille(500) ? StickyKey.hash("key-" + act.below(KEYS)) : 0);
    }

    /** Returns what a starting worker offers. */
    static List<ServerOffer> offers(final SimulationRandom random) {
        final List<ServerOffer> offers = new ArrayList<>();
        if (random.perMille(800)) {
            offers.add(ServerOffer.FORWARDING);
        }
        if (random.perMille(400)) {
            final String function = anyWithServers(random);
            offers.add(
                    new ServerOffer(
                            FunctionCatalog.tenantOf(function),
                            function,
                            (int) random.between(1, 3)));
        }
        return offers;
    }

    /**
     * Deploys a function that has servers or tenant IDs in this seed. Returns false for any other.
     */
    boolean deploys(final FunctionSettings wanted) {
        final boolean hasServers = FunctionCatalog.hasServers(wanted.name());
        if (!world.settings.routing() || !hasServers && !FunctionCatalog.isolates(wanted.name())) {
            return false;
        }
        final FunctionSettings f = Workload.with(wanted, 0, wanted.scaleUpSize(), wanted.labels());
        if (!LevelRule.SERVERS.appliesAt(world.heart.featureLevel())) {
            return true; // A node would not decode the command.
        }
        if (hasServers) {
            // Mostly the slots are the only limit, so that servers are full.
            final boolean isBare = f.memoryMb() % 4 != 0;
            world.operator.createFunction(
                    new FunctionSettings(
                            f.tenant(),
                            f.name(),
                            SandboxKind.SERVER,
                            "",
                            f.timeoutNs(),
                            f.keepAliveNs(),
                            f.expectedStartUpNs() / 10,
                            1,
                            isBare ? FunctionSettings.NONE_RESERVED : f.reservedConcurrency(),
                            f.maxQueued(),
                            0,
                            0,
                            isBare ? "" : f.labels()));
            attachFirst(f.name());
        } else if (world.heart.hasFunction(f.tenant(), f.name())) {
            world.operator.createFunction(f);
        } else {
            world.operator.say(
                    (session, id) ->
                            new DeployFunction(
                                    f, new Guard(session, id, 0, 0, ""), 0, null, false, true));
        }
        return true;
    }

    private void attachFirst(final String function) {
        world.operator.say(
                (session, id) ->
                        new ChangeServer(
                                session,
                                id,
                                ServerAction.ATTACH,
                                1,
                                FunctionCatalog.tenantOf(function),
                                function,
                                SimulatedServers.urlOf(function, 0),
                                "",
                                ""));
    }

    /** Attaches, resizes, drains or detaches a server, or deploys one of the functions. */
    void actAtRandom(final SimulationRandom act) {
        if (!LevelRule.SERVERS.appliesAt(world.heart.featureLevel())) {
            return;
        }
        if (act.perMille(150)) {
            deploys(world.workload.drawingFrom(act).function(world.functions.any(act)));
            return;
        }
        final String function = anyWithServers(act);
        final ServerAction action = ACTIONS.get(act.below(ACTIONS.size()));
        final String address =
                act.perMille(150)
                        ? "worker-" + act.below(world.settings.workers())
                        : SimulatedServers.anyUrl(function, act);
        if (action != ServerAction.ATTACH || address.contains(":")) {
            world.operator.say(
                    (session, id) ->
                            new ChangeServer(
                                    session,
                                    id,
                                    action,
                                    (int) act.between(1, 3),
                                    FunctionCatalog.tenantOf(function),
                                    function,
                                    address,
                                    act.perMille(850) ? "" : "/health",
                                    ""));
        }
    }
}
