package io.berth.control.front;

import io.berth.control.SelfRestart;

/**
 * A front end's report to the leader, which responds once it has news, or after {@link #WAIT_MS}.
 *
 * @param certified whether the cluster issues its TLS certificate.
 * @param usesAccess whether the front end uses the cluster's access keys and hosts.
 * @param epoch the cluster epoch that the node must have, if the front end uses them.
 * @param position the log position that the node must have applied.
 * @param tag the tag of the update that is in force there.
 * @param problem why the previous poll failed, or empty.
 * @param order the last restart order that it has handled, or 0.
 */
public record FrontEndPoll(
        String url,
        boolean certified,
        boolean ready,
        boolean usesAccess,
        long epoch,
        long position,
        String tag,
        String problem,
        long order,
        SelfRestart.Outlook restart) {
    public static final String PATH = "/front-ends/poll";
    public static final int WAIT_MS = 3_000;
}
