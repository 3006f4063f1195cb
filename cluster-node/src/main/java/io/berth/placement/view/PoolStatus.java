package io.berth.placement.view;

import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.PoolSettings;
import java.util.List;

/**
 * Who holds the slots of one function's servers through front ends, and who waits (rule 77).
 *
 * @param isPool whether the function has had {@code berth apply}.
 * @param names the DNS names whose addresses are servers.
 * @param lanes one for each team and model that has a slot or a waiting request.
 * @param stranded the slots that silent front ends hold.
 */
public record PoolStatus(
        String tenant,
        String function,
        boolean isPool,
        List<ServerStatus> names,
        List<Team> teams,
        List<Lane> lanes,
        int stranded) {
    /** A team with the slots that it holds and the requests that it has waiting. */
    public record Team(PoolSettings.Team settings, int held, int waiting) {}

    /**
     * The requests that one front end has of one team for one model.
     *
     * @param longestMs the age of the oldest ticket, or 0.
     * @param cause what the requests wait for, or NONE.
     * @param why the same in words, or empty.
     */
    public record Lane(
            String team,
            String model,
            int held,
            int waiting,
            long longestMs,
            RejectReason cause,
            String why) {
        Lane plus(final Lane other) {
            final Lane older = waiting == 0 || other.longestMs > longestMs ? other : this;
            return new Lane(
                    team,
                    model,
                    held + other.held,
                    waiting + other.waiting,
                    older.longestMs,
                    older.cause,
                    older.why);
        }
    }
}
