package io.berth.registry.backup;

import io.berth.errors.Errors;
import io.berth.tls.TlsSettings;

/**
 * The work of a {@link BackupProcess}, which gets it as one line of JSON.
 *
 * @param state the directory with the nodes' backup, or an empty string to only test the location.
 * @param ingress the nodes, which know where the event store is.
 * @param authority the file of the CA.
 */
record BackupJob(
        BackupPlan plan,
        BackupLocation.Login login,
        BackupIndex.Origin origin,
        String state,
        long timeS,
        String ingress,
        String nodeKey,
        String masterKey,
        TlsSettings.Mode tls,
        String authority) {
    /**
     * @param name that of the new backup, or an empty string.
     * @param problem why there is none, or why older ones were not deleted.
     */
    record Result(String name, long sentBytes, String problem) {
        private static final int MAX_PROBLEM = 500;

        Result {
            problem = problem.substring(0, Math.min(problem.length(), MAX_PROBLEM));
        }

        static Result of(final Throwable failure) {
            return new Result("", 0, Errors.reason(failure));
        }
    }
}
