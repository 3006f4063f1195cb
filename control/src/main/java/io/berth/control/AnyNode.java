package io.berth.control;

import io.berth.wire.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Supplier;

/** Asks the nodes of a cell in turn, first the one that answered last. Any thread. */
public final class AnyNode {
    private final List<ControlChannel> nodes;
    private volatile int first;

    /** As {@link ControlChannel#to}. */
    public AnyNode(final String ingress, final Supplier<Identity> key) {
        nodes = ControlChannel.to(ingress, key);
    }

    /**
     * As {@link ControlChannel#open}, for an answer in JSON.
     *
     * @throws ControlException where the key may not, or no node that answered knows the thing.
     */
    public byte[] ask(final String request, final byte[] body, final int limitMs)
            throws IOException {
        return ask(request, body, limitMs, in -> in.readNBytes(ControlJson.MAX_BYTES));
    }

    /** Reads a response. If that fails, the next node is asked. */
    public interface Reader<T> {
        T read(InputStream response) throws IOException;
    }

    /** The same for a response of any format. */
    public <T> T ask(
            final String request, final byte[] body, final int limitMs, final Reader<T> reader)
            throws IOException {
        final StringJoiner reasons = new StringJoiner("; ");
        final int start = first;
        IOException no = null;
        for (int i = 0; i < nodes.size(); i++) {
            final int node = (start + i) % nodes.size();
            try (InputStream in = nodes.get(node).open(request, body, limitMs)) {
                final T answer = reader.read(in);
                first = node;
                return answer;
            } catch (final IOException problem) {
                // Other threads need not wait for this node again.
                first = (node + 1) % nodes.size();
                // The next node is asked all the same: this one may lag.
                if (ControlException.is(problem, ControlException.REFUSED)
                        || ControlException.is(problem, ControlException.NOT_FOUND)) {
                    no = problem;
                }
                reasons.add(nodes.get(node).address() + ": " + problem.getMessage());
            }
        }
        throw no == null ? new IOException(reasons.toString()) : no;
    }
}
