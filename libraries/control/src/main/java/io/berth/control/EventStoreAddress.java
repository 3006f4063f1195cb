package io.berth.control;

import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where the event store's members listen. Each member writes this into the directory of the node on
 * its host, which serves it, so that nothing else has to be configured with it.
 *
 * @param ingress their control endpoints, as {@code 0=host:port,1=host:port}.
 * @param members all their endpoints, in the form of {@code berth.cluster.members}.
 */
public record EventStoreAddress(String ingress, String members) {
    public static final String PATH = "/event-store";
    public static final String FILE = "event-store";

    private static final int RESPONSE_MS = 2_000;

    /** Returns the address, or nothing if the nodes that respond know of no event store. */
    public static Optional<EventStoreAddress> ask(final AnyNode nodes) throws IOException {
        try {
            final Fields fields = nodes.ask(PATH, null, RESPONSE_MS, Fields::read);
            return Optional.of(
                    new EventStoreAddress(fields.text("ingress"), fields.text("members")));
        } catch (final ControlException unknown) {
            // The route needs no key, so this is the response of nodes that know no store.
            return Optional.empty();
        }
    }

    /** Returns the route of the node in this directory. */
    public static ControlRoute route(final Path nodeDir) {
        return request -> {
            try {
                request.answer(Files.readAllBytes(nodeDir.resolve(FILE)));
            } catch (final NoSuchFileException absent) {
                throw new ControlException(
                        ControlException.NOT_FOUND, "it knows of no event store");
            }
        };
    }

    public void writeTo(final Path nodeDir) throws IOException {
        DurableFiles.write(
                nodeDir.resolve(FILE),
                new Fields().with("ingress", ingress).with("members", members).toBytes());
    }
}
