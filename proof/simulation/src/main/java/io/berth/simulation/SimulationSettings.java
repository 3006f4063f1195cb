package io.berth.simulation;

import io.berth.simulation.workload.Mix;

/**
 * The parameters of a simulation.
 *
 * @param entries length of the active phase, which has faults and calls, in Raft log entries.
 * @param activeNs maximum length of the active phase in simulated time.
 * @param faults whether messages are lost and processes fail.
 * @param forgedMacPerMille share of payloads that carry a forged certificate.
 * @param copies whether snapshots are taken and loaded.
 * @param walkEvery the whole state is checked after one in this many entries, on average.
 * @param traceLines number of trace lines kept for a failing seed.
 * @param mix the type of workload.
 * @param restores whether all nodes occasionally roll back to a snapshot and lose later entries.
 * @param bookings whether clients request bookings.
 * @param sharing whether operators give functions several slots per sandbox.
 * @param transfers whether some payloads and results are sent in chunks.
 * @param versions whether versions are published and called, also through aliases.
 * @param cpus whether workers have CPUs and report their load.
 * @param upgrade whether the cluster starts at feature level 2 and is later raised to 3.
 * @param outages whether clients hold standing bookings, and are cut off from the nodes with
 *     workers.
 * @param routing whether functions have servers or tenant IDs, and calls have sticky keys.
 * @param acts the planned actions that are performed.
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
        boolean outages,
        boolean routing,
        ActSelection acts) {
    private static final int WALK_EVERY = 16;

    /** Limit of open calls per client in seeds whose bookings should last for many runs. */
    private static final int LASTING = 2;

    /**
     * Returns the default settings for a seed: four clients, four workers and, except in the SCARCE
     * mix, faults. Seed bits enable bookings (8), shared sandboxes (32), transfers (64) and
     * versions (128 without 256). Two seeds in three model CPUs; one in seven starts at level 2.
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

    /** Returns whether callers with bookings call continuously, giving bookings many runs. */
    boolean hasSteadyCallers() {
        return bookings && (seed & 2_048) != 0;
    }

    /** Whether workers report servers that hang as erring, so that those rest. */
    boolean hasErringServers() {
        return routing && (seed & 4_096) != 0;
    }

    /** Returns whether an operator changes the documents of tenants, as in one seed of 16. */
    boolean documents() {
        return (seed & 1_920) == 1_792;
    }

    /** Returns whether callers overload the CPUs, as in half of the FULL seeds with CPUs. */
    public boolean isSaturated() {
        return cpus && mix == Mix.FULL && seed % 3 == 1;
    }

    public SimulationSettings withEntries(final int count) {
        return copy().with(copy -> copy.entries = count);
    }

    /** Returns a copy in which faults and calls stop after this duration at the latest. */
    public SimulationSettings withActiveNs(final long durationNs) {
        return copy().with(copy -> copy.activeNs = durationNs);
    }

    public SimulationSettings withProcesses(final int clientCount, final int workerCount) {
        return copy().with(
                        copy -> {
                            copy.clients = clientCount;
                            copy.workers = workerCount;
                        });
    }

    public SimulationSettings withoutFaults() {
        return copy().with(
                        copy -> {
                            copy.faults = false;
                            copy.forgedMacPerMille = 0;
                        });
    }

    /** Returns a copy that takes no snapshots. */
    public SimulationSettings withoutCopies() {
        return copy().with(copy -> copy.copies = false);
    }

    public SimulationSettings withForgedMacPerMille(final int times) {
        return copy().with(copy -> copy.forgedMacPerMille = times);
    }

    /** Returns a copy that checks the whole state after one in {@code entryCount} entries. */
    public SimulationSettings withWalkEvery(final int entryCount) {
        return copy().with(copy -> copy.walkEvery = entryCount);
    }

    public SimulationSettings withTraceLines(final int lines) {
        return copy().with(copy -> copy.traceLines = lines);
    }

    public SimulationSettings withMix(final Mix other) {
        return copy().with(copy -> copy.mix = other);
    }

    public SimulationSettings withOutages(final boolean wanted) {
        return withBookings(bookings || wanted).copy().with(copy -> copy.outages = wanted);
    }

    public SimulationSettings withRouting(final boolean wanted) {
        return copy().with(copy -> copy.routing = wanted);
    }

    public SimulationSettings withRestores() {
        return copy().with(copy -> copy.restores = true);
    }

    public SimulationSettings withBookings(final boolean allowed) {
        return copy().with(copy -> copy.bookings = allowed);
    }

    public SimulationSettings withSharing(final boolean shared) {
        return copy().with(copy -> copy.sharing = shared);
    }

    /** Returns a copy with or without large payloads and streamed results. */
    public SimulationSettings withTransfers(final boolean wanted) {
        return copy().with(copy -> copy.transfers = wanted);
    }

    public SimulationSettings withVersions(final boolean wanted) {
        return copy().with(copy -> copy.versions = wanted);
    }

    /** Returns a copy with or without CPUs that always runs at the newest feature level. */
    public SimulationSettings withCpus(final boolean wanted) {
        return copy().with(
                        copy -> {
                            copy.cpus = wanted;
                            copy.upgrade = false;
                        });
    }

    /** Returns a copy that starts at feature level 2. */
    public SimulationSettings withUpgrade() {
        return copy().with(copy -> copy.upgrade = true);
    }

    public SimulationSettings withActs(final ActSelection selected) {
        return copy().with(copy -> copy.acts = selected);
    }

    /** Returns the command line that runs this seed with all its actions. */
    public String commandLine() {
        return "berth simulate-faults --seeds 1 --seed "
                + seed
                + " --entries "
                + entries
                + (bookings ? " --bookings" : "")
                + (outages ? " --outages" : "")
                + (routing ? " --routing" : "")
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
        copy.outages = outages;
        copy.routing = routing;
        copy.acts = acts;
        return copy;
    }

    /** A mutable copy from which modified settings are built. */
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
        private boolean outages;
        private boolean routing;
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
                    outages,
                    routing,
                    acts);
        }
    }
}
