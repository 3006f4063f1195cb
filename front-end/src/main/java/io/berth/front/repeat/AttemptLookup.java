package io.berth.front.repeat;

import io.berth.repeat.AttemptStatus;
import io.berth.repeat.PastRun;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

/** Looks for other attempts at a request. Does not block. */
public interface AttemptLookup {
    /**
     * @param request its name within the tenant.
     * @param reachMs how long ago another attempt may have ended.
     * @param workerId who is known to run it, 0: all are asked.
     */
    record Question(String tenant, String request, int attempt, long reachMs, long workerId) {}

    /**
     * @param run null unless it has ENDED.
     */
    record Answer(AttemptStatus sighting, PastRun run) {
        public static final Answer NONE = new Answer(AttemptStatus.NONE, null);

        /**
         * @throws IOException where it is not whole.
         */
        public static Answer read(final InputStream in) throws IOException {
            final AttemptStatus sighting = AttemptStatus.read(in);
            return new Answer(
                    sighting,
                    sighting.kind() == AttemptStatus.Kind.ENDED ? PastRun.read(in) : null);
        }
    }

    /**
     * @return {@link Answer#NONE} where nobody answers; never fails.
     */
    CompletableFuture<Answer> look(Question question, long afterMs);
}
