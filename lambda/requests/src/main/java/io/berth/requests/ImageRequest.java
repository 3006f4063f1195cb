package io.berth.requests;

import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Asks workers, through a node, to unpack a stored image. The sender repeats it until they have
 * finished.
 *
 * @param archive the digest of the image's description in the code store.
 * @param workers the names of the workers, at most {@link #MAX_WORKERS}.
 */
public record ImageRequest(String tenant, String archive, List<String> workers) {
    /** The path on the control services of nodes and workers. */
    public static final String PATH = "/images/prepare";

    /** Limits the downloads that one deployment asks of the nodes at a time. */
    public static final int MAX_WORKERS = 8;

    /** How long a node waits for a worker's response. */
    public static final int WORKER_LIMIT_MS = 5_000;

    /** A worker's response. The failure is empty if there is none. */
    public record Progress(boolean finished, String failure) {
        public static final Progress RUNNING = new Progress(false, "");
    }

    /** A node's response, by worker. It omits workers that have not responded. */
    public record Result(Map<String, Progress> workers) {}

    /** Sends the request, which needs the key of the tenant's owner. */
    public Result send(final AnyNode nodes) throws IOException {
        return ControlJson.read(
                nodes.ask(
                        ControlChannel.request(PATH, "tenant", tenant),
                        ControlJson.write(this),
                        2 * WORKER_LIMIT_MS),
                Result.class);
    }
}
