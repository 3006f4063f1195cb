package io.berth.placement;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.ClientRequests.OwnWorker;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.LoadReport;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.WorkerRequests.WorkerEvents;
import io.berth.placement.message.WorkerRequests.WorkerPulse;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.InvokeFlags;
import java.lang.reflect.Proxy;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Turns {@link RandomCommands} into those of a cell whose functions are processes and whose workers
 * report load. One report in eight is insane.
 */
final class RandomLoads {
    private RandomLoads() {}

    /** Two copies of a state machine get the same, since all chance comes from the time. */
    static PlacementCommands before(final PlacementStateMachine machine) {
        return (PlacementCommands)
                Proxy.newProxyInstance(
                        RandomLoads.class.getClassLoader(),
                        new Class<?>[] {PlacementCommands.class},
                        (proxy, method, args) -> {
                            if (!method.getName().equals("receive")) {
                                return method.invoke(machine, args);
                            }
                            receive(machine, (long) args[0], (IngressMessage) args[1]);
                            return null;
                        });
    }

    private static void receive(
            final PlacementStateMachine machine, final long nowNs, final IngressMessage message) {
        final Random random = new Random(new SplittableRandom(nowNs).nextLong());
        if (message instanceof Invoke invoke && random.nextInt(4) > 0) {
            invoke.flags |= InvokeFlags.HOLDS_CALLS;
        }
        if (message instanceof Invoke invoke && random.nextInt(8) == 0) {
            final WorkerTable workers = machine.state().workers;
            final int worker = random.nextInt(4);
            machine.receive(
                    nowNs,
                    new OwnWorker(
                            invoke.sessionId,
                            invoke.clientId,
                            worker < workers.highWater() && workers.isLive(worker)
                                    ? machine.state().workerId(worker)
                                    : random.nextLong()));
        }

        if (message instanceof WorkerEvents events && random.nextInt(4) == 0) {
            final WorkerPulse pulse =
                    Messages.message(
                            WorkerPulse.class,
                            events.sessionId,
                            events.workerId,
                            events.registrationEpoch,
                            events.lastCommandApplied,
                            events.firstEventNumber - 1,
                            3);
            fill(pulse.load(), machine.state(), random);
            machine.receive(nowNs, pulse);
        }
        machine.receive(
                nowNs,
                message instanceof CreateFunction create && create.settings() != null
                        ? new CreateFunction(
                                create.sessionId(),
                                create.correlationId(),
                                asProcess(create.settings()))
                        : message);
    }

    private static void fill(
            final LoadReport load, final PlacementState state, final Random random) {
        final boolean isInsane = random.nextInt(8) == 0;
        final InsaneCommands insane = new InsaneCommands(random);
        if (isInsane) {
            insane.fill(load);
        } else {
            load.cores = 500 + random.nextInt(2_000);
            load.availableCpu = random.nextInt(2_000);
            load.idleCpu = random.nextInt(300);
            load.bookedDemand = random.nextInt(2) * random.nextInt(6_000);
            load.startDemand = random.nextInt(3_000);
            load.speed = random.nextInt(2_000);
            load.isFaulty = random.nextInt(10) == 0;
        }
        for (int function = 0; function < state.functions.highWater(); function++) {
            if (state.functions.isLive(function) && random.nextBoolean()) {
                final long runNs = isInsane ? insane.weird() : random.nextInt(40) * Cell.MS;
                load.add(
                        state.functionId(function),
                        state.functions.get(function, FunctionTable.VERSION),
                        isInsane ? insane.weird() : runNs * random.nextInt(3),
                        runNs);
            }
        }
    }

    private static FunctionSettings asProcess(final FunctionSettings f) {
        return new FunctionSettings(
                f.tenant(),
                f.name(),
                SandboxKind.PROCESS,
                "0".repeat(64),
                f.timeoutNs(),
                f.keepAliveNs(),
                f.expectedStartUpNs(),
                f.memoryMb(),
                f.reservedConcurrency(),
                4 * f.maxQueued(),
                f.provisionedConcurrency(),
                f.scaleUpSize(),
                f.labels());
    }
}
