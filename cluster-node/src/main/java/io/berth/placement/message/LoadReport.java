package io.berth.placement.message;

import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.WorkerPulseDecoder;

/** The load that a worker reports in a pulse. Amounts of CPU are in millicores. */
public final class LoadReport {
    /** The most functions in one report. */
    public static final int MAX_FUNCTIONS = 24;

    /** Millicores that the worker may use, or 0 if the pulse has no load report. */
    public long cores;

    public long availableCpu;
    public long idleCpu;
    public long bookedDemand;
    public long startDemand;
    public int speed;
    public boolean isFaulty;

    /** Number of valid entries in the following arrays. */
    public int functions;

    public final long[] functionIds = new long[MAX_FUNCTIONS];
    public final int[] functionVersions = new int[MAX_FUNCTIONS];
    public final long[] cpuNs = new long[MAX_FUNCTIONS];
    public final long[] runNs = new long[MAX_FUNCTIONS];

    /** Marks the report as absent. */
    public void clear() {
        cores = 0;
        functions = 0;
    }

    /**
     * Adds the measurement of a function.
     *
     * @param callCpuNs CPU time of a call.
     * @param callRunNs duration of a call that never waits for a CPU.
     */
    public void add(
            final long functionId, final int version, final long callCpuNs, final long callRunNs) {
        functionIds[functions] = functionId;
        functionVersions[functions] = version;
        cpuNs[functions] = callCpuNs;
        runNs[functions++] = callRunNs;
    }

    void read(final WorkerPulseDecoder message) {
        clear();
        if (message.actingVersion() < WorkerPulseDecoder.coresSinceVersion()) {
            return;
        }
        cores = message.cores();
        availableCpu = message.availableCpu();
        idleCpu = message.idleCpu();
        bookedDemand = message.bookedDemand();
        startDemand = message.startDemand();
        speed = message.speed();
        isFaulty = message.faulty() == BooleanType.TRUE;
        final WorkerPulseDecoder.FunctionsDecoder group = message.functions();
        while (group.hasNext()) {
            group.next();
            add(group.functionId(), (int) group.functionVersion(), group.cpuNs(), group.runNs());
        }
    }

    void addTo(final StateDigest digest) {
        digest.add(cores).add(availableCpu).add(idleCpu).add(bookedDemand).add(startDemand);
        digest.add(speed).add(isFaulty).add(functions);
        for (int i = 0; i < functions; i++) {
            digest.add(functionIds[i]).add(functionVersions[i]).add(cpuNs[i]).add(runNs[i]);
        }
    }
}
