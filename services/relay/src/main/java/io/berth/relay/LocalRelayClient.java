package io.berth.relay;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;

/** Starts and stops the front end in the relay of a local cluster. */
public final class LocalRelayClient {
    private LocalRelayClient() {}

    /** The relay would not take the front end, which therefore needs a process of its own. */
    public static final class Refusal extends Exception {
        private Refusal(final String reason) {
            super(reason);
        }
    }

    /**
     * Starts a front end, and returns when it listens.
     *
     * @param takesOver whether the front end still runs elsewhere, and is stopped there next.
     * @return the front end's exit code if it did not start.
     * @throws IOException if no relay listens at the socket.
     */
    public static OptionalInt start(final Path socket, final Path settings, final boolean takesOver)
            throws IOException, Refusal {
        try (RelaySocket relay = RelaySocket.connect(socket)) {
            new HostRequest(settings, Compatibility.BUILD, "", takesOver).sendTo(relay);
            final List<String> response = relay.receive();
            return switch (response.get(0)) {
                case RelaySocket.LISTENS -> OptionalInt.empty();
                case RelaySocket.ENDED -> OptionalInt.of(Integer.parseInt(response.get(1)));
                case RelaySocket.REFUSED -> throw new Refusal(response.get(1));
                default -> throw new Refusal("the worker has exited");
            };
        }
    }

    /** Asks the relay to stop its front end, without waiting. Returns whether it was reached. */
    public static boolean stop(final Path socket) {
        try (RelaySocket relay = RelaySocket.connect(socket)) {
            relay.send(RelaySocket.STOP);
            return true;
        } catch (final IOException gone) {
            return false;
        }
    }
}
