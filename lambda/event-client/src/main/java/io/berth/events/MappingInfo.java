package io.berth.events;

/**
 * A mapping and its progress since the store's leader began to poll for it.
 *
 * @param polling whether it reads or still has batches running, which a disabled mapping may.
 * @param problem why records do not get through now, or empty.
 * @param processed the records that the function has handled.
 * @param failed how often a record has failed.
 */
public record MappingInfo(
        Mapping mapping, boolean polling, String problem, long processed, long failed) {
    /** Returns Lambda's {@code LastProcessingResult}. */
    public String result() {
        if (!problem.isEmpty()) {
            return "PROBLEM: " + problem;
        }
        return processed == 0 ? "No records processed" : "OK";
    }
}
