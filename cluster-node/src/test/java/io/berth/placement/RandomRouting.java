package io.berth.placement;

import static io.berth.placement.Cell.ADMIN;
import static io.berth.placement.Messages.message;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.InitialiseCell;
import io.berth.placement.message.ServerRequests.ApplyPool;
import io.berth.placement.message.ServerRequests.ChangeServer;
import io.berth.placement.message.ServerRequests.OfferServer;
import io.berth.placement.message.VersionMessages.DeployFunction;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.ServerAction;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.PassThrough;
import io.berth.wire.PoolSettings;
import io.berth.wire.ServerLimits;
import io.berth.wire.SplitMix;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Gives the functions and requests of {@link RandomCommands} servers, homes and tenant IDs, the
 * same for every state machine.
 */
final class RandomRouting {
    private static final List<ServerAction> ACTIONS =
            List.of(
                    ServerAction.ATTACH,
                    ServerAction.ATTACH,
                    ServerAction.ATTACH,
                    ServerAction.DRAIN,
                    ServerAction.UNDRAIN,
                    ServerAction.DETACH,
                    ServerAction.ATTACH_ADDRESS,
                    ServerAction.RELEASE,
                    ServerAction.NONE);

    int seatsGranted;
    int partitionsGranted;
    int loansGranted;

    void hear(final RecordingOutput out, final PlacementState state) {
        out.all("loan").forEach(said -> loansGranted += FrontEnd.loanOf(said).granted > 0 ? 1 : 0);
        for (final Said placed : out.all("placed")) {
            final int function = state.findFunction(placed.longArg(10));
            seatsGranted += function >= 0 && state.functions.hasServers(function) ? 1 : 0;
            partitionsGranted += function >= 0 && state.functions.isPartition(function) ? 1 : 0;
        }
    }

    PlacementCommands before(final PlacementStateMachine machine, final PlacementCommands next) {
        return (PlacementCommands)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {PlacementCommands.class},
                        (proxy, method, args) -> {
                            if (!method.getName().equals("receive")) {
                                return method.invoke(next, args);
                            }
                            final long nowNs = (long) args[0];
                            final Random random = new Random(SplitMix.mix(machine.rollingDigest()));
                            if (machine.featureLevel() < FeatureLevel.NEWEST) {
                                machine.newTerm(nowNs, 1, 0, FeatureLevel.NEWEST);
                            }
                            next.receive(
                                    nowNs,
                                    changed((IngressMessage) args[1], machine.state(), random));
                            if (machine.initialised() && random.nextInt(8) == 0) {
                                next.receive(nowNs, aboutAServer(machine.state(), random));
                            }
                            if (machine.initialised() && random.nextInt(4) == 0) {
                                next.receive(nowNs, RandomBorrows.next(machine.state(), random));
                            }
                            return null;
                        });
    }

    private IngressMessage changed(
            final IngressMessage message, final PlacementState state, final Random random) {
        if (message instanceof InitialiseCell start && start.settings() != null) {
            return new InitialiseCell(
                    start.sessionId(),
                    start.correlationId(),
                    start.settings().with(s -> s.maxFunctions *= 6));
        }
        if (message instanceof CreateFunction create && create.settings() != null) {
            return changed(create, state);
        }
        if (message instanceof Invoke invoke && state.isInitialised()) {
            final int function = state.findFunction(invoke.functionId);
            final boolean isolates =
                    function >= 0 && state.functions.get(function, FunctionTable.TENANCY) != 0;
            invoke.tenantIdLow = isolates != (random.nextInt(50) == 0) ? 1 + random.nextInt(4) : 0;
            invoke.tenantIdHigh = invoke.tenantIdLow << 32;
            final int sandbox = random.nextInt(12);
            invoke.homeId =
                    state.sandboxes.isLive(sandbox) && random.nextInt(3) == 0
                            ? state.sandboxId(sandbox)
                            : 0;
        }
        return message;
    }

    private static IngressMessage changed(final CreateFunction create, final PlacementState state) {
        final FunctionSettings f = create.settings();
        final boolean hasServers = "f0".equals(f.name()) || "f1".equals(f.name());
        if (!hasServers && !"f2".equals(f.name()) && !"f3".equals(f.name())) {
            return create;
        }
        final FunctionSettings settings =
                new FunctionSettings(
                        f.tenant(),
                        f.name(),
                        hasServers ? SandboxKind.SERVER : f.kind(),
                        "f0".equals(f.name()) ? PassThrough.CODE : f.code(),
                        f.timeoutNs(),
                        f.keepAliveNs(),
                        f.expectedStartUpNs(),
                        hasServers ? 1 : f.memoryMb(),
                        f.reservedConcurrency(),
                        f.maxQueued(),
                        0,
                        f.scaleUpSize(),
                        f.labels());
        final int tenant = f.tenant() == null ? -1 : state.tenantsByName.getValue(f.tenant());
        return hasServers
                        || tenant >= 0
                                && state.functionsByName.getValue(
                                                PlacementState.functionKey(tenant, f.name()))
                                        >= 0
                ? new CreateFunction(create.sessionId(), create.correlationId(), settings)
                : new DeployFunction(
                        settings,
                        new Guard(create.sessionId(), create.correlationId(), 0, 0, ""),
                        0,
                        null,
                        f.maxQueued() == 7,
                        true);
    }

    private static IngressMessage aboutAServer(final PlacementState state, final Random random) {
        final String tenant = "t" + random.nextInt(4);
        final String function = "f" + random.nextInt(3);
        final int worker = random.nextInt(6);
        if (random.nextInt(8) == 0) {
            return new ApplyPool(ADMIN, 1, anyPool(random), tenant, "f0", "", "");
        }
        if (!state.workers.isLive(worker) || random.nextInt(4) == 0) {
            final ServerAction action = ACTIONS.get(random.nextInt(ACTIONS.size()));
            return new ChangeServer(
                    ADMIN,
                    1,
                    action,
                    random.nextInt(random.nextBoolean() ? 3 : 9),
                    tenant,
                    function,
                    random.nextBoolean() ? "http://a:80" : "w1",
                    random.nextInt(5) == 0 ? "/up" : "",
                    action == ServerAction.ATTACH_ADDRESS ? "http://b:80" : "host");
        }
        return new OfferServer(
                state.workers.get(worker, WorkerTable.SESSION_ID),
                state.workerId(worker),
                state.workers.get(worker, WorkerTable.REGISTRATION_EPOCH),
                random.nextInt(3),
                tenant,
                random.nextInt(4) > 0 ? "" : function);
    }

    /** Half of the pools have neither teams nor models, so that calls are placed too. */
    private static PoolSettings anyPool(final Random random) {
        final boolean isShared = random.nextBoolean();
        return new PoolSettings(
                60_000_000_000L,
                random.nextInt(4) == 0 ? 2 : FunctionSettings.NONE_RESERVED,
                8,
                Stream.of("http://a:80", "http://b:80", "http://c:80")
                        .filter(any -> random.nextInt(4) > 0)
                        .map(
                                url ->
                                        new PoolSettings.Server(
                                                url,
                                                "",
                                                1 + random.nextInt(3),
                                                1 + random.nextInt(3),
                                                isShared
                                                        ? List.of("x", "y", "x y")
                                                                .get(random.nextInt(3))
                                                        : "",
                                                random.nextInt(6) == 0))
                        .toList(),
                Stream.of("a", "b")
                        .filter(any -> isShared && random.nextInt(4) > 0)
                        .map(
                                name ->
                                        new PoolSettings.Team(
                                                name,
                                                random.nextInt(3),
                                                1 + random.nextInt(3),
                                                random.nextInt(3)))
                        .toList());
    }

    /** Only seats report errors, in place of some events that need a run or a booking. */
    static WorkerEventKind anyKind(
            final Random random, final long sandboxId, final PlacementState state) {
        final int drawn = random.nextInt(WorkerEventKind.SERVER_ERRS.ordinal());
        final int sandbox = ClusterIds.index(sandboxId);
        return drawn >= WorkerEventKind.BOOKING_RUNS.ordinal()
                        && state.level.isAtLeast(ServerLimits.POOL_LEVEL)
                        && state.sandboxes.isLive(sandbox)
                        && state.seats.isSeat(sandbox)
                ? WorkerEventKind.SERVER_ERRS
                : WorkerEventKind.values()[drawn];
    }
}
