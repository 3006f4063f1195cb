package io.berth.bench;

import io.berth.placement.message.OperatorRequests.DrainWorker;
import io.berth.placement.message.OperatorRequests.EvacuateZone;
import io.berth.placement.message.OperatorRequests.RestoreZone;
import io.berth.placement.message.OperatorRequests.UndrainWorker;
import io.berth.placement.message.WorkerRequests.WorkerReport;
import io.berth.placement.message.WorkerRequests.WorkerReportSlot;
import io.berth.schemas.protocol.SandboxState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** The {@link Storm} scenarios that affect workers and zones. */
final class FleetStorms {
    private static final int BUSY_OF_EACH = 20;
    private static final long GRACE_NS = 3_500 * Fleet.MS;
    private static final long LOST_NS = 6_000 * Fleet.MS;
    private static final long DRAIN_NS = 1_000 * Fleet.MS;
    private static final int SLOTS_IN_CHUNK = 20;

    private FleetStorms() {}

    /** A worker with 1,000 sandboxes, 200 of them busy, disconnects for good. */
    static final class WorkerDeath extends Storm {
        @Override
        void prepare(final Fleet fleet) {
            LargeWorker.filled(fleet).call(fleet, BUSY_OF_EACH);
        }

        @Override
        void run(final Fleet fleet) {
            fleet.closeWorker(fleet.plan.workers());
            pass(fleet, GRACE_NS);
            settle(fleet);
            pass(fleet, LOST_NS);
            settle(fleet);
        }
    }

    /** A worker with 1,000 sandboxes, 200 of them busy, is drained with a deadline. */
    static final class WorkerDrain extends Storm {
        @Override
        void prepare(final Fleet fleet) {
            LargeWorker.filled(fleet).call(fleet, BUSY_OF_EACH);
        }

        @Override
        void run(final Fleet fleet) {
            final String name = Fleet.workerName(fleet.plan.workers());
            fleet.log().receive(fleet.nowNs(), new DrainWorker(Fleet.ADMIN, 1, name, DRAIN_NS));
            fleet.checkDone("drainWorker");
            settle(fleet);
            pass(fleet, DRAIN_NS);
            settle(fleet);
            fleet.log().receive(fleet.nowNs(), new UndrainWorker(Fleet.ADMIN, 1, name));
            fleet.checkDone("undrainWorker");
            settle(fleet);
        }
    }

    /** A worker reconnects within its grace period and reports all its 1,000 sandboxes. */
    static final class WorkerReturn extends Storm {
        private long[] sandboxes;

        @Override
        void prepare(final Fleet fleet) {
            final LargeWorker large = new LargeWorker(fleet, LargeWorker.SANDBOXES);
            final LongStream.Builder held = LongStream.builder();
            for (final int function : large.functions) {
                FleetBuilder.occupy(
                        fleet, function, LargeWorker.SANDBOXES / large.functions.length);
            }
            fleet.out.placements.forEach((sandboxId, token) -> held.add(sandboxId).add(token));
            FleetBuilder.completeAll(fleet);
            sandboxes = held.build().toArray();
        }

        @Override
        void run(final Fleet fleet) {
            final int worker = fleet.plan.workers();
            fleet.closeWorker(worker);
            settle(fleet);
            fleet.workerHelloAgain(worker, LargeWorker.SANDBOXES, LargeWorker.LABEL);
            settle(fleet);
            int chunk = 0;
            for (int at = 0; at < sandboxes.length; chunk++) {
                final int end = Math.min(sandboxes.length, at + 2 * SLOTS_IN_CHUNK);
                report(fleet, worker, chunk, at, end);
                at = end;
            }
            settle(fleet);
        }

        private void report(
                final Fleet fleet,
                final int worker,
                final int chunk,
                final int from,
                final int to) {
            fleet.advance(Fleet.STEP_NS);
            final List<WorkerReportSlot> slots = new ArrayList<>();
            for (int i = from; i < to; i += 2) {
                slots.add(
                        new WorkerReportSlot(
                                sandboxes[i], sandboxes[i + 1], 0, 0, SandboxState.IDLE));
            }
            final WorkerReport report =
                    new WorkerReport(
                            fleet.sessionOf(worker),
                            fleet.out.workerIds[worker],
                            fleet.out.registrationEpochs[worker],
                            1,
                            fleet.out.lastCommands[worker],
                            fleet.eventsOf(worker),
                            chunk,
                            to == sandboxes.length,
                            slots);
            fleet.log().receive(fleet.nowNs(), report);
            fleet.took("workerReport");
        }
    }

    /** A zone with a third of all workers is evacuated with a deadline, then restored. */
    static final class ZoneEvacuation extends Storm {
        @Override
        void run(final Fleet fleet) {
            fleet.log().receive(fleet.nowNs(), new EvacuateZone(Fleet.ADMIN, 1, 0, DRAIN_NS));
            fleet.checkDone("evacuateZone");
            settle(fleet);
            pass(fleet, DRAIN_NS);
            settle(fleet);
            fleet.log().receive(fleet.nowNs(), new RestoreZone(Fleet.ADMIN, 1, 0));
            fleet.checkDone("restoreZone");
            settle(fleet);
        }
    }

    /** A zone with a third of all workers disconnects for good. */
    static final class ZoneLoss extends Storm {
        @Override
        void run(final Fleet fleet) {
            for (int worker = 0; worker < fleet.plan.workers(); worker += FleetPlan.ZONES) {
                fleet.closeWorker(worker);
            }
            pass(fleet, GRACE_NS);
            settle(fleet);
        }
    }

    /** After a leader election, all workers lose their sessions and reconnect together. */
    static final class AllReturn extends Storm {
        @Override
        void run(final Fleet fleet) {
            fleet.log().newTerm(fleet.nowNs(), 2);
            fleet.took("newTerm");
            for (int worker = 0; worker < fleet.plan.workers(); worker++) {
                fleet.closeWorker(worker);
            }
            for (int worker = 0; worker < fleet.plan.workers(); worker++) {
                fleet.workerHelloAgain(worker, FleetPlan.WORKER_SANDBOXES, "");
            }
            settle(fleet);
        }
    }
}
