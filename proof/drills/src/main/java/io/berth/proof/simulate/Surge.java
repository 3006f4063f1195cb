package io.berth.proof.simulate;

/** The open-loop cases of {@code berth simulate --surges}, each on one host with two cores. */
public enum Surge {
    STEADY("steady traffic", 1, 2_000, 100, 0),
    STALL("the client stalls for 0.5 s", 1, 2_000, 100, 0),
    DEPLOYMENT("a deployment without a handover", 1, 2_000, 100, 0),
    COLD("a cold function", 1, 2_000, 100, 0),
    MANY_COLD("40 cold functions", 40, 500, 100, 0),
    OVERLOAD("more calls than the cores can serve", 1, 10_000, 100, 0),
    WAITING("a cold function that waits 20 ms", 1, 300, 2_000, 20_000),
    BLOCKING("a function that begins to wait 100 times longer", 1, 100, 500, 2_000);

    final String label;
    final int functions;
    final int callsPerSecond;
    final long cpuNs;
    final long waitNs;

    Surge(
            final String label,
            final int functions,
            final int callsPerSecond,
            final long cpuUs,
            final long waitUs) {
        this.label = label;
        this.functions = functions;
        this.callsPerSecond = callsPerSecond;
        cpuNs = cpuUs * 1_000;
        waitNs = waitUs * 1_000;
    }

    boolean beginsWarm() {
        return this != COLD && this != MANY_COLD && this != WAITING;
    }
}
