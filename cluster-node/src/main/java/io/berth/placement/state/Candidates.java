package io.berth.placement.state;

import io.berth.wire.CpuLoad;
import java.util.Arrays;

/**
 * The ACTIVE workers as a dense array, so that a policy can draw from them, and the capacity on
 * each. The order is part of the state.
 */
public final class Candidates {
    private static final int FIRST_LENGTH = 16;
    private static final long STARTS_PER_CORE = 2;

    private final WorkerTable workers;
    private final FleetCpu cpu;
    private final CapacityIndex capacity = new CapacityIndex();
    private final CapacityIndex behindStarts = new CapacityIndex();
    private int[] members = new int[FIRST_LENGTH];
    private int size;
    private int maxStartsPerWorker;

    Candidates(final WorkerTable workers, final FleetCpu cpu) {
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

    /**
     * @return the capacity on each by its position; closed: no sandbox, start slot or command more.
     */
    public CapacityIndex capacity() {
        return capacity;
    }

    /**
     * @return the most memory that is free on one that takes a start now, 0: none does.
     */
    public int mostFreeMb() {
        final int freeMb = capacity.mostFreeMb();
        return freeMb < 0 ? 0 : freeMb;
    }

    /** The capacity of the workers that are closed only because all their start slots are taken. */
    public CapacityIndex behindStarts() {
        return behindStarts;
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

    /**
     * Something that decides what fits there has changed: memory, sandboxes, starts, commands,
     * zone, labels. Does nothing for a worker that is no candidate.
     */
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
     * Whether the worker takes one more start. Starts that compute only slow each other down, so a
     * worker that reports its load takes just enough of them to keep its CPUs busy.
     */
    public boolean hasStartSlot(final int worker) {
        final int available = workers.get(worker, WorkerTable.AVAILABLE_CPU);
        return workers.get(worker, WorkerTable.STARTING) < maxStartsPerWorker
                && (available == 0
                        || workers.get(worker, WorkerTable.START_DEMAND)
                                < STARTS_PER_CORE * available + CpuLoad.ONE);
    }

    private int openMb(final int worker) {
        final boolean isOpen =
                workers.get(worker, WorkerTable.SANDBOXES)
                                < workers.get(worker, WorkerTable.MAX_SANDBOXES)
                        && !workers.isOverfull(worker);
        final int freeMb =
                workers.get(worker, WorkerTable.MEMORY_MB)
                        - workers.get(worker, WorkerTable.USED_MB);
        return isOpen && freeMb > 0 ? freeMb : CapacityIndex.NONE;
    }

    /**
     * Puts a worker of a snapshot at the place that its record names. @return whether that is
     * possible.
     */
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
