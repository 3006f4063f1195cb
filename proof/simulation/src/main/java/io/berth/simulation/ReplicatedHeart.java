package io.berth.simulation;

import io.berth.demand.DemandBoard;
import io.berth.placement.state.PlacementState;
import io.berth.placement.view.ClusterDirectory;
import io.berth.placement.view.HomeList;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.view.HeartView;
import io.berth.simulation.view.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The real state machine and a copy that is loaded from a snapshot and gets the same entries. Their
 * outputs and digests must match after every entry. A restart of all nodes loads a snapshot and
 * replays the later entries.
 */
public final class ReplicatedHeart {
    private static final int COPY_PER_MILLE = 8;

    /** Chance of a snapshot, per mille, after an entry that leaves a sweep or report unfinished. */
    private static final int COPY_AMID_WORK_PER_MILLE = 150;

    /** Number of snapshots kept, each with the entries that follow it. */
    private static final int MAX_SNAPSHOTS = 4;

    /** A snapshot and the entries after it; {@code records} is empty for the start of the log. */
    private record Snapshot(List<byte[]> records, List<List<Call>> since) {}

    private final long seed;
    private final int walkEvery;
    private final RecentLines trace;
    private final Tampering tampering;
    private final List<EntryObserver> observers = new ArrayList<>();
    private final Deque<Snapshot> snapshots = new ArrayDeque<>();
    private final boolean copies;
    private RecordedHeart first = new RecordedHeart();
    private RecordedHeart second;
    private long position;
    private final Set<Long> openReports = new HashSet<>();
    private long loads;
    private long loadsAmidWork;
    private long loadsAmidReports;
    private boolean isWalked;

    ReplicatedHeart(
            final SimulationSettings settings, final RecentLines trace, final Tampering tampering) {
        this.trace = trace;
        this.tampering = tampering;
        copies = settings.copies();
        walkEvery = settings.walkEvery();
        seed = SimulationRandom.seed(settings.seed(), "heart");
        if (copies) {
            keep(new Snapshot(List.of(), new ArrayList<>()));
        }
    }

    void observe(final EntryObserver observer) {
        observers.add(observer);
    }

    /** Returns the digest of all entries and outputs so far. */
    long rollingDigest() {
        return first.machine().rollingDigest();
    }

    /** Returns the number of snapshots loaded. */
    long loads() {
        return loads;
    }

    /** Returns the number of loaded snapshots that were taken in the middle of a sweep. */
    long loadsAmidWork() {
        return loadsAmidWork;
    }

    /** Returns the number of loaded snapshots that were taken between a report's chunks. */
    long loadsAmidReports() {
        return loadsAmidReports;
    }

    private static boolean isChunk(final Call command) {
        return command.name().equals("beginWorkerReport") && !command.<Boolean>argument("last");
    }

    private void noteReports(final Call command) {
        if (isChunk(command)) {
            openReports.add(command.number("workerId"));
        } else if (command.name().equals("beginWorkerReport")) {
            openReports.remove(command.number("workerId"));
        }
    }

    /** Applies an entry to both state machines and returns the outputs. */
    List<Call> apply(final List<Call> entry) {
        position++;
        final SimulationRandom random = SimulationRandom.of(seed, position);
        isWalked = random.below(walkEvery) == 0;
        final List<Call> given = tampering.entry(entry);
        noteReports(entry.get(0));
        snapshots.forEach(snapshot -> snapshot.since.add(given));
        final List<Call> said = first.apply(given);
        trace.add("heart", () -> said.toString());
        if (second != null) {
            compare(said, second.apply(tampering.copiedEntry(given)));
        }
        final List<Call> outputs = tampering.outputs(said);
        if (isWalked) {
            checkInvariants();
        }
        final StateView view = HeartView.of(first.machine());
        for (final EntryObserver observer : observers) {
            observer.onEntry(entry, outputs, view);
        }
        final boolean isAmid = first.machine().hasWork() || isChunk(entry.get(0));
        if (copies && random.perMille(isAmid ? COPY_AMID_WORK_PER_MILLE : COPY_PER_MILLE)) {
            copy(random.perMille(300));
        }
        return outputs;
    }

    private void checkInvariants() {
        final String violation =
                tampering.asksTheStateItself() ? HeartView.violationOf(first.machine()) : null;
        if (violation != null) {
            throw new CheckFailure("state: " + violation);
        }
    }

    /** Takes a snapshot and loads the second copy from it. */
    void copy() {
        copy(false);
    }

    private void copy(final boolean ofSecond) {
        final RecordedHeart source = second != null && ofSecond ? second : first;
        loadsAmidWork += source.machine().hasWork() ? 1 : 0;
        loadsAmidReports += openReports.isEmpty() ? 0 : 1;
        final Snapshot snapshot = new Snapshot(source.snapshot(position), new ArrayList<>());
        keep(snapshot);
        second = loaded(snapshot);
        trace.add("heart", () -> "loads a copy of the state from a snapshot");
        compareDigests();
    }

    private void keep(final Snapshot snapshot) {
        if (snapshots.size() == MAX_SNAPSHOTS) {
            snapshots.removeFirst();
        }
        snapshots.addLast(snapshot);
    }

    /**
     * Restarts all nodes by loading a snapshot and replaying the later entries.
     *
     * @param back how many snapshots to go back from the latest, limited to the oldest.
     */
    void restart(final int back) {
        if (!copies) {
            return;
        }
        final int index = Math.max(0, snapshots.size() - 1 - back);
        final Snapshot snapshot = snapshots.stream().skip(index).findFirst().orElseThrow();
        final RecordedHeart restarted = loaded(snapshot);
        for (final List<Call> entry : snapshot.since) {
            restarted.apply(entry);
        }
        final int replayed = snapshot.since.size();
        trace.add("heart", () -> "restarts from a snapshot and " + replayed + " entries");
        second = first;
        first = restarted;
        compareDigests();
    }

    /**
     * Rolls the state back to the latest snapshot and discards the later entries (rule 2). This
     * invalidates what the checker has recorded.
     */
    void goBack() {
        first = loaded(snapshots.getLast());
        second = null;
        trace.add("heart", () -> "rolls back to its last snapshot");
    }

    /** Returns whether a snapshot of an initialised cluster exists. */
    boolean hasBackup() {
        return snapshots.stream().anyMatch(ReplicatedHeart::isBackup);
    }

    private static boolean isBackup(final Snapshot snapshot) {
        return !snapshot.records.isEmpty();
    }

    /**
     * Restores a backup: loads a snapshot and discards all later entries and other snapshots.
     * Requires {@link #hasBackup()}.
     *
     * @param back how many snapshots to go back from the latest, limited to the oldest.
     */
    void restore(final int back) {
        final List<Snapshot> backups =
                snapshots.stream().filter(ReplicatedHeart::isBackup).toList();
        final Snapshot chosen = backups.get(Math.max(0, backups.size() - 1 - back));
        snapshots.clear();
        keep(new Snapshot(chosen.records, new ArrayList<>()));
        openReports.clear();
        first = loaded(chosen);
        second = null;
        trace.add("heart", () -> "is restored from a snapshot");
    }

    /** Returns the current cluster epoch. */
    public int cellEpoch() {
        return first.machine().cellEpoch();
    }

    boolean isInitialised() {
        return first.machine().initialised();
    }

    /** Returns whether the state machine issues no IDs until the cluster epoch is raised. */
    boolean isHeld() {
        return first.machine().held();
    }

    private RecordedHeart loaded(final Snapshot snapshot) {
        loads++;
        return snapshot.records.isEmpty()
                ? new RecordedHeart()
                : RecordedHeart.loadedFrom(snapshot.records);
    }

    private void compare(final List<Call> said, final List<Call> copySaid) {
        if (!said.equals(copySaid)) {
            throw new CheckFailure(
                    "a loaded copy of the state machine produces different output: "
                            + copySaid
                            + ", but the original produces "
                            + said);
        }
        first.compareRollingDigest(second);
        if (isWalked) {
            first.compareStructuralDigest(second);
        }
    }

    private void compareDigests() {
        first.compareRollingDigest(second);
        first.compareStructuralDigest(second);
    }

    /** Returns the state itself, for what no view has. */
    PlacementState state() {
        return first.machine().state();
    }

    DemandBoard demand() {
        return first.demand;
    }

    ClusterDirectory directory() {
        return first.directory;
    }

    HomeList homes() {
        return first.homes;
    }

    int featureLevel() {
        return first.machine().featureLevel();
    }

    boolean hasFunction(final String tenant, final String name) {
        return first.machine().newReader(core -> core.functionService.find(tenant, name)) >= 0;
    }
}
