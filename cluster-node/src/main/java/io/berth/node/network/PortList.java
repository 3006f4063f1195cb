package io.berth.node.network;

import io.berth.control.ControlChannel;
import io.berth.control.Fields;
import io.berth.tls.LinkSettings;
import java.io.IOException;

/**
 * The ports of a node or event store member. They respond to probes for some seconds after it has
 * sent this.
 *
 * @param members its whole group, in the form of {@code berth.cluster.members}.
 * @param responsePort one of its response ports, or 0 if none is free.
 * @param responsePorts the range of those, for messages.
 * @param frameLength the longest datagram that it exchanges with its group, in bytes.
 * @param links whether it uses links, and its exceptions.
 * @param caller the address from which the request came.
 */
public record PortList(
        int id,
        String members,
        int responsePort,
        String responsePorts,
        int frameLength,
        LinkSettings links,
        String caller) {
    static final String PATH = "/network/ports";
    private static final int LIMIT_MS = 5_000;

    /** Asks the process at this control service. */
    public static PortList ask(final ControlChannel process) throws IOException {
        final Fields fields = process.ask(PATH, null, LIMIT_MS);
        return new PortList(
                (int) fields.number("id"),
                fields.text("members"),
                (int) fields.number("responsePort"),
                fields.text("responsePorts"),
                (int) fields.number("frameLength"),
                linksIn(fields),
                fields.text("caller"));
    }

    private static LinkSettings linksIn(final Fields fields) throws IOException {
        try {
            return LinkSettings.ofPeer(fields.text("links"), fields.text("except"));
        } catch (final IllegalArgumentException malformed) {
            throw new IOException("its list of exceptions is malformed", malformed);
        }
    }

    Fields toFields() {
        return new Fields()
                .with("id", id)
                .with("members", members)
                .with("responsePort", responsePort)
                .with("responsePorts", responsePorts)
                .with("frameLength", frameLength)
                .with("links", links.modeName())
                .with("except", links.except())
                .with("caller", caller);
    }
}
