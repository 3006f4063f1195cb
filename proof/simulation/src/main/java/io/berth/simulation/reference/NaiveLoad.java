package io.berth.simulation.reference;

import static io.berth.simulation.reference.LoadRules.CORE;

import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.ReportedLoad;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Slot;
import io.berth.simulation.reference.NaiveRecords.Worker;
import io.berth.simulation.view.LiveLoad;
import java.util.stream.Stream;

/** Models the CPU demand on each worker (rule 55) and derives the terms of the other load rules. */
final class NaiveLoad {
    /**
     * Whether the order of all decisions in this entry is known. If not, load-based choices go
     * unchecked, and the model adopts the state machine's estimates.
     */
    boolean isClear;

    /** Whether a CPU share changed for too many calls to track, which stops the model. */
    boolean isLost;

    private final NaiveState cell;

    NaiveLoad(final NaiveState cell) {
        this.cell = cell;
    }

    // ---- terms

    long demand(final Worker worker) {
        return charged(worker) + worker.bookedDemand + worker.startDemand;
    }

    private static long charged(final Worker worker) {
        long sum = 0;
        for (final Box box : worker.boxes.values()) {
            for (final Slot slot : box.held.values()) {
                sum += slot.charge;
            }
        }
        return sum;
    }

    private Stream<Worker> reporting() {
        return cell.workers.values().stream().filter(w -> w.isActive() && w.available > 0);
    }

    boolean isKnown() {
        return reporting().findAny().isPresent();
    }

    long fleetAvailable() {
        return reporting().mapToLong(w -> w.available).sum();
    }

    long slowdown(final Worker worker) {
        return slowdown(worker, 0);
    }

    /** Returns the slowdown of a call whose share {@code own} is already part of the demand. */
    long slowdown(final Worker worker, final int own) {
        if (!isKnown()) {
            return CORE;
        }
        final long available = worker.available > 0 ? worker.available : meanAvailable();
        final long shared =
                within(
                        (Math.max(0, demand(worker) - own) + CORE) * CORE / available,
                        CORE,
                        LoadRules.MAX_SLOWDOWN);
        final long meanSpeed =
                (long)
                        reporting()
                                .mapToInt(w -> w.speed)
                                .filter(speed -> speed > 0)
                                .average()
                                .orElse(0);
        final long ratio = worker.speed == 0 ? CORE : meanSpeed * CORE / worker.speed;
        return ratio < LoadRules.SLOW_FROM
                ? shared
                : shared * Math.min(ratio, LoadRules.MAX_SPEED_RATIO) / CORE;
    }

    boolean hasFreeCore(final Worker worker) {
        return slowdown(worker) <= LoadRules.FREE_SLOWDOWN;
    }

    /** Returns whether the worker's calls leave a core free, ignoring other programs. */
    boolean hasUnclaimedCore(final Worker worker) {
        return (demand(worker) + CORE) * CORE / (worker.cores > 0 ? worker.cores : meanAvailable())
                <= LoadRules.FREE_SLOWDOWN;
    }

    private long meanAvailable() {
        return fleetAvailable() / reporting().count();
    }

    /** Returns a call's overall slowdown, given that only its computing part is slowed down. */
    static long callSlowdown(final Function function, final long slowdown) {
        final long computing =
                function.soloNs == 0
                        ? 0
                        : Math.min(
                                CORE,
                                function.share
                                        * (function.soloNs + LoadRules.HANDOVER_NS)
                                        / function.soloNs);
        return CORE + (slowdown - CORE) * computing / CORE;
    }

    // ---- calls and starts

    void granted(final Slot slot) {
        final int share = slot.box.function.share;
        if (isReported(slot)) {
            slot.box.worker.bookedDemand =
                    within(slot.box.worker.bookedDemand + share, 0, Integer.MAX_VALUE);
        } else {
            slot.charge = share;
        }
    }

    /** Removes the slot's CPU demand when it loses its holder. Idempotent. */
    void released(final Slot slot) {
        if (slot.isReleased) {
            return;
        }
        final Worker worker = slot.box.worker;
        if (slot.charge == 0 && isReported(slot) && (!slot.hasRun || slot.isRunning)) {
            worker.bookedDemand = Math.max(0, worker.bookedDemand - slot.box.function.share);
        }
        slot.charge = 0;
        slot.isReleased = true;
    }

    /** Resets the worker's booked demand if none of its slots is held any more. */
    void freed(final Worker worker) {
        if (worker.boxes.values().stream().allMatch(box -> box.held.isEmpty())) {
            worker.bookedDemand = 0;
        }
    }

    private static boolean isReported(final Slot slot) {
        return slot.holder.isBooking() && slot.box.worker.available > 0;
    }

    /** Adds a start's CPU demand. The sandbox must already be in its worker's list. */
    void startBegan(final Box box) {
        changeStarts(box, 1, 0);
    }

    /** Removes a start's CPU demand. Call before the sandbox changes state or is removed. */
    void mayEndStart(final Box box) {
        if (box.is(SandboxState.STARTING)) {
            changeStarts(box, -1, -1);
        }
    }

    private void changeStarts(final Box box, final int cores, final int moreStarts) {
        final boolean computes =
                cell.level >= LoadRules.LEVEL
                        && box.function.settings.kind() != SandboxKind.SYNTHETIC;
        box.worker.startDemand =
                within(
                        box.worker.startDemand + (computes ? cores * CORE : 0),
                        0,
                        (starting(box.worker) + moreStarts) * CORE);
    }

    private static long starting(final Worker worker) {
        return NaiveState.count(worker.boxes.values(), SandboxState.STARTING);
    }

    // ---- reports

    /** Applies a load report; {@code unconfirmed} counts commands the worker had not applied. */
    void report(final Worker worker, final ReportedLoad report, final long unconfirmed) {
        worker.cores = (int) within(report.cores(), LoadRules.LEAST_AVAILABLE, LoadRules.MAX_CORES);
        worker.available =
                (int) within(report.available(), LoadRules.LEAST_AVAILABLE, worker.cores);
        worker.idle = (int) within(report.idle(), 0, worker.available);
        worker.speed = (int) within(report.speed(), 0, LoadRules.MAX_SPEED);
        worker.isFaulty = report.isFaulty();
        worker.bookedDemand = within(report.bookedDemand(), 0, Integer.MAX_VALUE);
        worker.startDemand =
                Math.min(
                        starting(worker) * CORE,
                        within(report.startDemand(), 0, Integer.MAX_VALUE)
                                + Math.min(worker.startDemand, unconfirmed * CORE));
        for (final ReportedLoad.Measurement one : report.functions()) {
            final Function function = cell.functions.get(one.functionId());
            if (function != null && function.version == one.version()) {
                function.soloNs = within(one.runNs(), 1, LoadRules.LONGEST_CALL_NS);
                setShare(
                        function,
                        LoadRules.share(
                                within(one.cpuNs(), 0, LoadRules.LONGEST_CALL_NS),
                                function.soloNs));
            }
        }
    }

    private void setShare(final Function function, final int share) {
        if (share == function.share) {
            return;
        }
        function.share = share;
        isLost |= cell.inFlight(function) > LoadRules.RECHARGED_CALLS;
        for (final Box box : function.boxes) {
            for (final Slot slot : box.held.values()) {
                if (box.is(SandboxState.BUSY)
                        && !cell.isStoppedByChoice(box)
                        && slot.holder != null
                        && !isReported(slot)) {
                    slot.charge = share;
                }
            }
        }
    }

    // ---- comparison with the state machine

    void compare(final LiveLoad real) {
        for (final Worker worker : cell.workers.values()) {
            final LiveLoad.Cpu cpu = real.workers().get(worker.id);
            if (!isClear) {
                worker.bookedDemand = cpu.bookings();
                worker.startDemand = cpu.starts();
            }
            final LiveLoad.Cpu expected =
                    new LiveLoad.Cpu(
                            worker.available,
                            worker.isFaulty,
                            charged(worker),
                            worker.bookedDemand,
                            worker.startDemand);
            if (!expected.equals(cpu)) {
                throw new CheckFailure(
                        "the load of "
                                + worker.name
                                + " should be "
                                + expected
                                + ", but is "
                                + cpu);
            }
        }
    }

    static long within(final long value, final long least, final long most) {
        return Math.max(least, Math.min(value, most));
    }
}
