package io.berth.events.usage;

/**
 * A worker or front end that stopped reporting without a final report, because it was killed or is
 * cut off. Calls that it ended after its last report are not counted.
 *
 * @param lastReportMs the time of its last report, in milliseconds since 1970.
 */
public record UsageGap(String worker, long lastReportMs) {}
