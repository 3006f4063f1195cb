package io.berth.proof.harness;

import io.berth.client.protocol.ClientSettings;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * The settings of a {@link DrillClient}, from its properties file.
 *
 * @param ingress the nodes' client endpoints, as {@code 0=host:port,…}.
 * @param egressAddress this host's IP address as the nodes reach it, or null to detect it.
 * @param statusFile the path of the {@link DrillClientFile}.
 * @param historyDir where calls are recorded for the history checker, or null to record nothing.
 * @param name this process's name in the history.
 * @param sessions the number of clients, each with its own session and client ID.
 * @param slots the number of request slots per session.
 * @param ratePerSecond the total open-loop call rate, spread round-robin over the sessions.
 * @param runNs the run time of each synthetic call.
 * @param authority the file of the CA of a cluster that requires links, or null for UDP.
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
        boolean bookings,
        boolean standingBookings,
        Path authority) {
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
    static final String STANDING = "berth.drill.standing";
    static final String AUTHORITY = "berth.drill.ca";

    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);
    private static final int MAX_CALLS = 20_000_000;
    private static final long LONGEST_S = 3_600;

    /** Reads the file. Throws {@link ConfigurationException} for an invalid or unknown key. */
    static DrillClientSettings load(final Path file) {
        final ProcessProperties properties = ProcessProperties.load(file);
        final String history = properties.text(HISTORY_DIR);
        final int sessions = properties.number(SESSIONS, 1, 1, 1_000);
        final DrillClientSettings settings =
                new DrillClientSettings(
                        properties.requiredText(INGRESS, "the client endpoints of the nodes"),
                        properties.text(EGRESS_ADDRESS),
                        Path.of(properties.requiredText(AERON_DIR, "the media driver's directory")),
                        Path.of(
                                properties.requiredText(
                                        STATUS_FILE,
                                        "the file to which the client writes its status")),
                        history == null ? null : Path.of(history),
                        properties.text(NAME, "client"),
                        sessions,
                        Math.min(sessions, properties.number(THREADS, 1, 1, 16)),
                        properties.number(SLOTS, 256, 1, ClientSettings.MAX_SLOTS),
                        properties.number(RATE, 100, 1, 1_000_000),
                        properties.requiredText(TENANT, "the tenant of the function to call"),
                        properties.requiredText(FUNCTION, "the function to call"),
                        properties.durationNs(RUN, MS, 0, HOUR),
                        properties.durationNs(DEADLINE, 10_000 * MS, MS, HOUR),
                        Boolean.parseBoolean(properties.text(BOOKINGS, "true")),
                        Boolean.parseBoolean(properties.text(STANDING, "false")),
                        properties.path(AUTHORITY));
        properties.refuseUnknown(PREFIX);
        return settings;
    }

    /** Returns the maximum number of calls, which is the capacity of the status file. */
    int mostCalls() {
        return (int) Math.min(MAX_CALLS, LONGEST_S * ratePerSecond);
    }
}
