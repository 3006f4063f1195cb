package io.berth.placement;

import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.SetPerSandbox;
import io.berth.placement.message.WorkerRequests.WorkerEvents;
import io.berth.placement.message.WorkerRequests.WorkerReport;
import io.berth.placement.message.WorkerRequests.WorkerReportSlot;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;

/** Makes of {@link RandomCommands} those of a cell whose sandboxes are shared. */
final class RandomSharing {
    /** By token. */
    private final Map<Long, Integer> slots = new HashMap<>();

    /** Placements so far in another slot than the first. */
    long joined() {
        return slots.values().stream().filter(slot -> slot > 0).count();
    }

    void hear(final RecordingOutput out) {
        out.all("placed").forEach(placed -> slots.put(placed.longArg(5), (int) placed.longArg(7)));
    }

    PlacementCommands before(final PlacementCommands machine) {
        return (PlacementCommands)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {PlacementCommands.class},
                        (proxy, method, args) -> {
                            if (!method.getName().equals("receive")) {
                                return method.invoke(machine, args);
                            }
                            receive(machine, (long) args[0], (IngressMessage) args[1]);
                            return null;
                        });
    }

    private void receive(
            final PlacementCommands machine, final long nowNs, final IngressMessage message) {
        if (message instanceof WorkerEvents events) {
            events.events.forEach(
                    one -> one.sandboxSlot = slots.getOrDefault(one.token, one.sandboxSlot));
        } else if (message instanceof WorkerReport report && report.slots() instanceof ArrayList) {
            report.slots().replaceAll(this::inItsSlot);
        }
        machine.receive(nowNs, message);
        if (message instanceof CreateFunction create && create.settings() != null) {
            machine.receive(
                    nowNs,
                    new SetPerSandbox(
                            1,
                            1,
                            create.settings().tenant(),
                            create.settings().name(),
                            (int) (nowNs / Cell.MS % 6)));
        }
    }

    private WorkerReportSlot inItsSlot(final WorkerReportSlot one) {
        return new WorkerReportSlot(
                one.sandboxId(),
                one.lastToken(),
                one.runningToken(),
                slots.getOrDefault(one.lastToken(), one.sandboxSlot()),
                one.state());
    }
}
