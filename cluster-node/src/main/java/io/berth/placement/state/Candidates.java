package io.berth.placement.state;

import io.berth.migration.LevelRule;
import io.berth.wire.CpuLoad;
import java.util.Arrays;

/**
 * The ACTIVE workers and their capacity, in a dense array from which policies can sample. The order
 * is part of the state.
 */
public final class Candidates {
    private static final int FIRST_LENGTH = 16;

    /**
     * The CPU that starts may need on any worker, so that one slow start does not block all others.
     */
    private static final long LEAST_FOR_STARTS = CpuLoad.ONE * 3 / 2;

    private final WorkerTable workers;
    private final FleetCpu cpu;
    private final FeatureLevel level;
    private final CapacityIndex capacity = new CapacityIndex();
    private final CapacityIndex behindStarts = new CapacityIndex();
    private int[] members = new int[FIRST_LENGTH];
    private int size;
    private int maxStartsPerWorker;

    Candidates(final WorkerTable workers, final FleetCpu cpu, final FeatureLevel level) {
        this.level = level;
        this.workers = workers;
        this.cpu = cpu;
    }

    void maxStartsPerWorker(final int most) {
        maxStartsPerWorker = most;
    }

    public int size() {
        return size;
    }

    public int get(final int at) {
        return members[at];
    }

    /** Returns the capacity by position. A worker that cannot take a start counts as closed. */
    public CapacityIndex capacity() {
        return capacity;
    }

    /** Returns the most free memory on any worker that can take a start now, or 0. */
    public int mostFreeMb() {
        final int freeMb = capacity.mostFreeMb();
        return freeMb < 0 ? 0 : freeMb;
    }

    /** Returns the capacity of the workers that lack only a free start slot. */
    public CapacityIndex behindStarts() {
        return behindStarts;
    }

    /** Returns the worker's index among the candidates, or -1. */
    public int placeOf(final int worker) {
        return workers.get(worker, WorkerTable.CANDIDATE);
    }

    public void add(final int worker) {
        cpu.count(worker, 1);
        if (size == members.length) {
            members = Arrays.copyOf(members, size * 2);
        }
        workers.set(worker, WorkerTable.CANDIDATE, size);
        members[size++] = worker;
        changed(worker);
    }

    public void remove(final int worker) {
        cpu.count(worker, -1);
        final int at = workers.get(worker, WorkerTable.CANDIDATE);
        size--;
        members[at] = members[size];
        workers.set(members[at], WorkerTable.CANDIDATE, at);
        workers.set(worker, WorkerTable.CANDIDATE, RecordTable.NONE);
        capacity.cut(size);
        behindStarts.cut(size);
        if (at != size) {
            changed(members[at]);
        }
    }

    /** Updates the capacity indexes after a change to the worker. Ignores non-candidates. */
    public void changed(final int worker) {
        final int at = workers.get(worker, WorkerTable.CANDIDATE);
        if (at != RecordTable.NONE) {
            final int freeMb = openMb(worker);
            final boolean hasSlot = hasStartSlot(worker);
            final long labels = workers.get(worker, WorkerTable.LABELS);
            final int zone = workers.get(worker, WorkerTable.ZONE);
            capacity.set(at, hasSlot ? freeMb : CapacityIndex.NONE, labels, zone);
            behindStarts.set(at, hasSlot ? CapacityIndex.NONE : freeMb, labels, zone);
        }
    }

    /**
     * Returns whether the worker accepts another start. CPU-bound starts slow down each other and
     * warm calls, so a worker that reports its load gets just enough to keep its CPUs busy.
     */
    public boolean hasStartSlot(final int worker) {
        final int available = workers.get(worker, WorkerTable.AVAILABLE_CPU);
        return workers.get(worker, WorkerTable.STARTING) < maxStartsPerWorker
                && (available == 0
                        || workers.get(worker, WorkerTable.START_DEMAND) < cpuForStarts(available));
    }

    private long cpuForStarts(final long available) {
        return level.has(LevelRule.FEWER_STARTS)
                ? Math.max(available, LEAST_FOR_STARTS)
                : 2 * available + CpuLoad.ONE;
    }

    /** Updates the capacity indexes, because start slots depend on the feature level. */
    void levelChanged() {
        for (int at = 0; at < size; at++) {
            changed(members[at]);
        }
    }

    private int openMb(final int worker) {
        final boolean isOpen =
                workers.get(worker, WorkerTable.SANDBOXES)
                                < workers.get(worker, WorkerTable.MAX_SANDBOXES)
                        && !workers.isOverfull(worker);
        final int freeMb = workers.freeMb(worker);
        return isOpen && freeMb > 0 ? freeMb : CapacityIndex.NONE;
    }

    /** Restores a worker's position from a snapshot. Returns false if the position is invalid. */
    boolean restore(final int worker, final int total) {
        final int at = workers.get(worker, WorkerTable.CANDIDATE);
        if (at < 0 || at >= total) {
            return false;
        }
        if (members.length < total) {
            members = Arrays.copyOf(members, total);
        }
        members[at] = worker;
        size = total;
        cpu.count(worker, 1);
        changed(worker);
        return true;
    }
}
