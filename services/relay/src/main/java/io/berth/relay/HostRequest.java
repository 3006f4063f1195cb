package io.berth.relay;

import java.nio.file.Path;
import java.util.List;

/**
 * A request to run a front end in a relay.
 *
 * @param build the {@link Compatibility#BUILD} that the front end must have.
 * @param environment the settings in the environment of its standby, or empty in a local cluster,
 *     which has no standby.
 * @param takesOver whether the front end still runs elsewhere, and is stopped there next.
 */
record HostRequest(Path settings, String build, String environment, boolean takesOver) {
    private static final int WORDS = 5;

    /** Returns null if the message is that of another version. */
    static HostRequest of(final List<String> message) {
        return message.size() == WORDS
                ? new HostRequest(
                        Path.of(message.get(1)),
                        message.get(2),
                        message.get(3),
                        Boolean.parseBoolean(message.get(4)))
                : null;
    }

    boolean isLocal() {
        return environment.isEmpty();
    }

    void sendTo(final RelaySocket relay) {
        relay.send(
                RelaySocket.HOST,
                settings.toAbsolutePath().toString(),
                build,
                environment,
                Boolean.toString(takesOver));
    }
}
