package io.berth.proof.harness;

import io.berth.client.protocol.ClientSettings;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * What a {@link DrillClient} does, as its properties file says it. Durations in nanoseconds.
 *
 * @param ingress client endpoints of the nodes, {@code 0=host:port,…}.
 * @param egressAddress IP literal of this host that the nodes can reach; null: found.
 * @param aeronDir directory of the media driver that it starts.
 * @param statusFile what it writes of itself, see {@link DrillClientFile}.
 * @param historyDir where records of every call go, for the checker; null: nowhere.
 * @param name of this process in the history.
 * @param sessions clients of this process, each with a session and a client id of its own.
 * @param threads that run them, each with its share of the sessions.
 * @param slots request slots of each.
 * @param ratePerSecond calls a second of all together, open loop, the sessions in turn.
 * @param tenant of the function.
 * @param function that it calls.
 * @param runNs run time of each call, in a synthetic function.
 * @param deadlineNs of each call.
 * @param bookings whether its clients book.
 */
public record DrillClientSettings(
        String ingress,
        String egressAddress,
        Path aeronDir,
        Path statusFile,
        Path historyDir,
        String name,
        int sessions,
        int threads,
        int slots,
        int ratePerSecond,
        String tenant,
        String function,
        long runNs,
        long deadlineNs,
        boolean bookings) {
    static final String PREFIX = "berth.";
    static final String INGRESS = "berth.cluster.ingress";
    static final String EGRESS_ADDRESS = "berth.client.egress.address";
    static final String AERON_DIR = "berth.aeron.dir";
    static final String STATUS_FILE = "berth.drill.status.file";
    static final String HISTORY_DIR = "berth.drill.history.dir";
    static final String NAME = "berth.drill.name";
    static final String SESSIONS = "berth.drill.sessions";
    static final String THREADS = "berth.drill.threads";
    static final String SLOTS = "berth.drill.slots";
    static final String RATE = "berth.drill.rate";
    static final String TENANT = "berth.drill.tenant";
    static final String FUNCTION = "berth.drill.function";
    static final String RUN = "berth.drill.run";
    static final String DEADLINE = "berth.drill.deadline";
    static final String BOOKINGS = "berth.drill.bookings";

    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);
    private static final int MAX_CALLS = 20_000_000;
    private static final long LONGEST_S = 3_600;

    /**
     * @throws ConfigurationException with one line that names the key and what is allowed.
     */
    static DrillClientSettings load(final Path file) {
        final ProcessProperties properties = ProcessProperties.load(file);
        final String history = properties.text(HISTORY_DIR);
        final int sessions = properties.number(SESSIONS, 1, 1, 1_000);
        final DrillClientSettings settings =
                new DrillClientSettings(
                        properties.requiredText(INGRESS, "the client endpoints of the nodes"),
                        properties.text(EGRESS_ADDRESS),
                        Path.of(properties.requiredText(AERON_DIR, "for the media driver")),
                        Path.of(properties.requiredText(STATUS_FILE, "what is written of it")),
                        history == null ? null : Path.of(history),
                        properties.text(NAME, "client"),
                        sessions,
                        Math.min(sessions, properties.number(THREADS, 1, 1, 16)),
                        properties.number(SLOTS, 256, 1, ClientSettings.MAX_SLOTS),
                        properties.number(RATE, 100, 1, 1_000_000),
                        properties.requiredText(TENANT, "of the function"),
                        properties.requiredText(FUNCTION, "that it calls"),
                        properties.durationNs(RUN, MS, 0, HOUR),
                        properties.durationNs(DEADLINE, 10_000 * MS, MS, HOUR),
                        Boolean.parseBoolean(properties.text(BOOKINGS, "true")));
        properties.refuseUnknown(PREFIX);
        return settings;
    }

    /** Most calls that it makes, and for which its status file has room. */
    int mostCalls() {
        return (int) Math.min(MAX_CALLS, LONGEST_S * ratePerSecond);
    }
}
