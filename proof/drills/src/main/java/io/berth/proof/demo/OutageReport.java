package io.berth.proof.demo;

/**
 * The calls that the demo made while no node ran. The components' names are JSON keys.
 *
 * @param coldRefused the calls of a function without a sandbox that certainly did not run.
 */
public record OutageReport(
        long lengthMs, int warmCalls, int warmServed, int coldCalls, int coldRefused) {
    /** The report of a demo without an outage. */
    static final OutageReport NONE = new OutageReport(0, 0, 0, 0, 0);
}
