package io.berth.simulation;

import io.berth.simulation.workload.Mix;

/**
 * What a simulation is made of.
 *
 * @param seed decides everything that is left to chance.
 * @param entries log entries with faults and calls, before the quiet end.
 * @param activeNs simulated time with faults and calls at most, from the first of them on.
 * @param clients number of client processes.
 * @param workers number of worker processes.
 * @param faults false: nothing is lost, nobody fails.
 * @param maxOpenCallsPerClient calls that the callers of one client have open at most.
 * @param forgedMacPerMille payloads in a thousand that carry a certificate nobody gave.
 * @param copies whether snapshots are taken and loaded.
 * @param walkEvery entries of which one is followed by a walk over the whole state; 1: every entry.
 * @param traceLines lines kept for a failing seed.
 * @param mix what it is mainly about.
 * @param restores whether all nodes are put back to an older snapshot now and then, without the log
 *     since.
 * @param bookings whether clients ask for bookings.
 * @param sharing whether operators give functions several slots a sandbox.
 * @param transfers whether payloads and results go in chunks, too.
 * @param versions whether versions are published and called, also by aliases.
 * @param cpus whether workers have CPUs, and report their load.
 * @param upgrade whether the cell begins at feature level 2, and is raised to 3 later.
 * @param acts which acts of the plan are performed.
 */
public record SimulationSettings(
        long seed,
        int entries,
        long activeNs,
        int clients,
        int workers,
        boolean faults,
        int maxOpenCallsPerClient,
        int forgedMacPerMille,
        boolean copies,
        int walkEvery,
        int traceLines,
        Mix mix,
        boolean restores,
        boolean bookings,
        boolean sharing,
        boolean transfers,
        boolean versions,
        boolean cpus,
        boolean upgrade,
        ActSelection acts) {
    private static final int WALK_EVERY = 16;

    /** So few calls are open at once where bookings are to last for many runs. */
    private static final int LASTING = 2;

    /**
     * Faults on, four clients, four workers; in every other eight seeds clients book, in every
     * other 32 sandboxes are shared, in every other 64 there are transfers, in 128 of 512 versions.
     * In two of three seeds workers have CPUs, and one in seven begins at feature level 2.
     */
    public static SimulationSettings withSeed(final long seed) {
        final Mix mix = Mix.of(seed);
        final boolean scarce = mix == Mix.SCARCE;
        return new Copy()
                .with(
                        copy -> {
                            copy.seed = seed;
                            copy.faults = !scarce;
                            copy.maxOpenCallsPerClient =
                                    scarce ? 40 : (seed & 24) == 24 ? LASTING : 12;
                            copy.forgedMacPerMille = scarce ? 0 : 2;
                            copy.mix = mix;
                            copy.bookings = (seed & 8) != 0;
                            copy.sharing = (seed & 32) != 0 && !scarce;
                            copy.transfers = (seed & 64) != 0 && !scarce;
                            copy.versions = (seed & 384) == 128 && !scarce;
                            copy.cpus = seed % 3 != 0;
                            copy.upgrade = seed % 7 == 5;
                        });
    }

    /** In every other 2,048 seeds callers that book are steady: bookings then have many runs. */
    boolean hasSteadyCallers() {
        return bookings && (seed & 2_048) != 0;
    }

    /** In half of the seeds with CPUs and all commands, callers want more CPU than there is. */
    public boolean isSaturated() {
        return cpus && mix == Mix.FULL && seed % 3 == 1;
    }

    /** The same with another number of entries. */
    public SimulationSettings withEntries(final int count) {
        return copy().with(copy -> copy.entries = count);
    }

    /** The same, quiet after this time at the latest. */
    public SimulationSettings withActiveNs(final long durationNs) {
        return copy().with(copy -> copy.activeNs = durationNs);
    }

    /** The same with other numbers of processes. */
    public SimulationSettings withProcesses(final int clientCount, final int workerCount) {
        return copy().with(
                        copy -> {
                            copy.clients = clientCount;
                            copy.workers = workerCount;
                        });
    }

    /** The same without faults. */
    public SimulationSettings withoutFaults() {
        return copy().with(
                        copy -> {
                            copy.faults = false;
                            copy.forgedMacPerMille = 0;
                        });
    }

    /** The same without snapshots. */
    public SimulationSettings withoutCopies() {
        return copy().with(copy -> copy.copies = false);
    }

    /** The same with another share of forged placements. */
    public SimulationSettings withForgedMacPerMille(final int times) {
        return copy().with(copy -> copy.forgedMacPerMille = times);
    }

    /** The same, with a walk over the whole state after one of this many entries. */
    public SimulationSettings withWalkEvery(final int entryCount) {
        return copy().with(copy -> copy.walkEvery = entryCount);
    }

    /** The same with another number of lines of trace. */
    public SimulationSettings withTraceLines(final int lines) {
        return copy().with(copy -> copy.traceLines = lines);
    }

    /** The same, mainly about something else. */
    public SimulationSettings withMix(final Mix other) {
        return copy().with(copy -> copy.mix = other);
    }

    /** The same, with restores of older snapshots. */
    public SimulationSettings withRestores() {
        return copy().with(copy -> copy.restores = true);
    }

    /** The same, where clients book or do not. */
    public SimulationSettings withBookings(final boolean allowed) {
        return copy().with(copy -> copy.bookings = allowed);
    }

    /** The same, where sandboxes are shared or are not. */
    public SimulationSettings withSharing(final boolean shared) {
        return copy().with(copy -> copy.sharing = shared);
    }

    /** The same, with large payloads and streams or without. */
    public SimulationSettings withTransfers(final boolean wanted) {
        return copy().with(copy -> copy.transfers = wanted);
    }

    /** The same, with published versions or without. */
    public SimulationSettings withVersions(final boolean wanted) {
        return copy().with(copy -> copy.versions = wanted);
    }

    /** The same, where workers have CPUs or do not, and at the newest feature level throughout. */
    public SimulationSettings withCpus(final boolean wanted) {
        return copy().with(
                        copy -> {
                            copy.cpus = wanted;
                            copy.upgrade = false;
                        });
    }

    /** The same, beginning at feature level 2. */
    public SimulationSettings withUpgrade() {
        return copy().with(copy -> copy.upgrade = true);
    }

    /** The same with only these acts. */
    public SimulationSettings withActs(final ActSelection selected) {
        return copy().with(copy -> copy.acts = selected);
    }

    /** The command line that runs this seed as a whole. */
    public String commandLine() {
        return "berth simulate-faults --seeds 1 --seed "
                + seed
                + " --entries "
                + entries
                + (bookings ? " --bookings" : "")
                + (restores ? " --restores" : "");
    }

    private Copy copy() {
        final Copy copy = new Copy();
        copy.seed = seed;
        copy.entries = entries;
        copy.activeNs = activeNs;
        copy.clients = clients;
        copy.workers = workers;
        copy.faults = faults;
        copy.maxOpenCallsPerClient = maxOpenCallsPerClient;
        copy.forgedMacPerMille = forgedMacPerMille;
        copy.copies = copies;
        copy.walkEvery = walkEvery;
        copy.traceLines = traceLines;
        copy.mix = mix;
        copy.restores = restores;
        copy.bookings = bookings;
        copy.sharing = sharing;
        copy.transfers = transfers;
        copy.versions = versions;
        copy.cpus = cpus;
        copy.upgrade = upgrade;
        copy.acts = acts;
        return copy;
    }

    /** Settings on their way to be others. */
    private static final class Copy {
        private long seed;
        private int entries = 3_000;
        private long activeNs = Long.MAX_VALUE;
        private int clients = 4;
        private int workers = 4;
        private boolean faults;
        private int maxOpenCallsPerClient;
        private int forgedMacPerMille;
        private boolean copies = true;
        private int walkEvery = WALK_EVERY;
        private int traceLines = 400;
        private Mix mix;
        private boolean restores;
        private boolean bookings;
        private boolean sharing;
        private boolean transfers;
        private boolean versions;
        private boolean cpus;
        private boolean upgrade;
        private ActSelection acts = ActSelection.ALL;

        private SimulationSettings with(final java.util.function.Consumer<Copy> change) {
            change.accept(this);
            return new SimulationSettings(
                    seed,
                    entries,
                    activeNs,
                    clients,
                    workers,
                    faults,
                    maxOpenCallsPerClient,
                    forgedMacPerMille,
                    copies,
                    walkEvery,
                    traceLines,
                    mix,
                    restores,
                    bookings,
                    sharing,
                    transfers,
                    versions,
                    cpus,
                    upgrade,
                    acts);
        }
    }
}
