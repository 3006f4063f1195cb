package io.berth.node.control;

import io.berth.control.Fields;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node says of itself over the network.
 *
 * @param ingress of all nodes, as its settings have them.
 * @param run another number after each start.
 * @param byLabel Berth's own counters.
 * @param byType the newest counter of each type.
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
