package io.berth.events;

/**
 * Numbers of events. {@code accepted} is always the sum of the next six.
 *
 * @param forgotten the ended events that the store no longer remembers.
 * @param bytes what the waiting, running and failed events count against quotas.
 * @param failures how often an event has failed for good. It never decreases.
 */
public record Counts(
        long accepted,
        long waiting,
        long running,
        long done,
        long failed,
        long cancelled,
        long forgotten,
        long bytes,
        long failures) {
    public static final Counts ZERO = new Counts(0, 0, 0, 0, 0, 0, 0, 0, 0);
}
