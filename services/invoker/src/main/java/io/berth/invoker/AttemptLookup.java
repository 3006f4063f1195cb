package io.berth.invoker;

import io.berth.repeat.AttemptStatus;
import io.berth.repeat.PastRun;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

/** Queries the cluster for other attempts of a request, without blocking. */
public interface AttemptLookup {
    /**
     * @param request the request's name, unique within the tenant.
     * @param reachMs how far back an earlier attempt may have finished.
     * @param workerId the worker known to run the request, or 0 to query all workers.
     */
    record Question(String tenant, String request, int attempt, long reachMs, long workerId) {}

    /**
     * @param run the earlier attempt's result; null unless the status is ENDED.
     */
    record Answer(AttemptStatus sighting, PastRun run) {
        public static final Answer NONE = new Answer(AttemptStatus.NONE, null);

        /**
         * @throws IOException if the response is truncated.
         */
        public static Answer read(final InputStream in) throws IOException {
            final AttemptStatus sighting = AttemptStatus.read(in);
            return new Answer(
                    sighting,
                    sighting.kind() == AttemptStatus.Kind.ENDED ? PastRun.read(in) : null);
        }
    }

    /**
     * @return a future that never fails; it holds {@link Answer#NONE} if no node responds.
     */
    CompletableFuture<Answer> look(Question question, long afterMs);
}
