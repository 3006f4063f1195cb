package io.berth.node.control;

import io.berth.control.Fields;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * The identity and counters that a node reports over the network.
 *
 * @param ingress the endpoints of all nodes, as configured on this node.
 * @param run a random number that changes each time the node starts.
 * @param byLabel Berth's own counters, by label.
 * @param byType the newest Aeron counter of each type ID.
 */
public record NodeReport(
        int node, String ingress, long run, Map<String, Long> byLabel, Map<Integer, Long> byType) {
    Fields toFields() {
        return new Fields()
                .with("node", node)
                .with("ingress", ingress)
                .with("run", run)
                .withAll("label.", byLabel)
                .withAll("type.", byType);
    }

    static NodeReport of(final Fields fields) throws IOException {
        final Map<Integer, Long> byType = new TreeMap<>();
        for (final Map.Entry<String, Long> counter : fields.numbers("type.").entrySet()) {
            byType.put((int) Fields.parse(counter.getKey()), counter.getValue());
        }
        return new NodeReport(
                (int) fields.number("node"),
                fields.text("ingress"),
                fields.number("run"),
                fields.numbers("label."),
                byType);
    }
}
