package io.berth.placement.view;

import io.berth.wire.ServerOptions;
import java.util.Locale;
import java.util.Objects;

/**
 * One server of a function (rule 72), as commands, metrics and the console show it.
 *
 * @param name that of the worker that has offered itself, or else {@code server-N}.
 * @param address the URL, or the name if there is none or the reader may not know it.
 * @param check the path of the health check, or empty if the check only connects.
 * @param options as {@link ServerOptions#text} writes them; null from a node of release 0.5.
 * @param models names between spaces, or empty if it has every model; null from a node of release
 *     0.5.
 * @param detached whether the server is forgotten as soon as it is empty.
 * @param ready slots that can take a call or have one.
 * @param busy slots that a call, a request or a booking holds, or a call of a dead worker may still
 *     hold.
 * @param calls those that have ended, as far as this node has seen them.
 * @param failedAgoMs the time since a seat last failed to start or errors were reported, or -1.
 * @param problem why it failed, or empty if this node does not know.
 */
public record ServerStatus(
        String tenant,
        String function,
        String name,
        String address,
        String check,
        String options,
        int weight,
        String models,
        boolean offered,
        boolean detached,
        State state,
        int slots,
        int ready,
        int busy,
        long calls,
        long failedAgoMs,
        String problem) {
    public ServerOptions settings() {
        return ServerOptions.parse(Objects.toString(options, ""));
    }

    /** Whether a server gets calls. Only a healthy one does. */
    public enum State {
        /** No worker has checked it yet. */
        PENDING,
        HEALTHY,
        FAILING,
        DRAINING,
        DRAINED,
        /** It has returned only errors, and gets no calls for a while. */
        RESTING;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
