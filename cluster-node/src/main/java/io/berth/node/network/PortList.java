package io.berth.node.network;

import io.berth.control.ControlChannel;
import io.berth.control.Fields;
import java.io.IOException;

/**
 * The ports of a node or event store member. They respond to probes for some seconds after it has
 * sent this.
 *
 * @param members its whole group, in the form of {@code berth.cluster.members}.
 * @param responsePort one of its response ports, or 0 if none is free.
 * @param responsePorts the range of those, for messages.
 * @param frameLength the longest datagram that it exchanges with its group, in bytes.
 */
public record PortList(
        int id, String members, int responsePort, String responsePorts, int frameLength) {
    static final String PATH = "/network/ports";
    private static final int LIMIT_MS = 5_000;

    /** Asks the process at this control service. An older release responds with an error. */
    public static PortList ask(final ControlChannel process) throws IOException {
        final Fields fields = process.ask(PATH, null, LIMIT_MS);
        return new PortList(
                (int) fields.number("id"),
                fields.text("members"),
                (int) fields.number("responsePort"),
                fields.text("responsePorts"),
                (int) fields.number("frameLength"));
    }

    Fields toFields() {
        return new Fields()
                .with("id", id)
                .with("members", members)
                .with("responsePort", responsePort)
                .with("responsePorts", responsePorts)
                .with("frameLength", frameLength);
    }
}
