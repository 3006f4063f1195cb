package io.berth.ops.command;

import io.berth.ops.cli.Checks;
import io.berth.wire.ServerOptions;
import java.time.Duration;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The options of {@code berth servers attach} that say how requests are sent to a server. */
final class ServerSettings {
    private static final Duration LONGEST = Duration.ofHours(24);

    /** A check must end before the cluster gives up the seat's start. */
    private static final Duration LONGEST_CHECK = Duration.ofSeconds(9);

    @Option(
            names = "--host-header",
            paramLabel = "caller|server",
            description =
                    "Whether the header Host of a route's request stays the caller's, or names the server (new servers: caller).")
    private HostHeader hostHeader;

    @Option(
            names = "--cancel",
            negatable = true,
            description =
                    "The server stops working when its connection closes, so tell it when a caller leaves or a request times out.")
    private Boolean cancels;

    @Option(
            names = "--http2",
            negatable = true,
            description = "The server speaks HTTP/2, as gRPC does.")
    private Boolean usesHttp2;

    @Option(
            names = "--health-host",
            paramLabel = "NAME",
            description =
                    "The header Host of the health check. With '', it is the server's address (new servers: '').")
    private String checkHost;

    @Option(
            names = "--health-timeout",
            paramLabel = "DURATION",
            description = "How long the health check may take, up to 9s (new servers: 3s).")
    private Duration checkTimeout;

    @Option(
            names = "--idle-timeout",
            paramLabel = "DURATION",
            description =
                    "How long a stream may be silent (new servers: 10m, or --timeout if longer).")
    private Duration idleTimeout;

    @Option(
            names = "--queue-timeout",
            paramLabel = "DURATION",
            description =
                    "How long a request waits for a slot; the longest of a function's servers applies (new servers: the front end's 25s).")
    private Duration queueTimeout;

    @Option(
            names = "--keep-alive",
            paramLabel = "DURATION",
            description =
                    "How long an unused connection stays open (new servers: as the server allows).")
    private Duration keepAlive;

    enum HostHeader {
        CALLER,
        SERVER
    }

    /** Returns these settings, with those of {@code before} for the options that were not given. */
    ServerOptions laidOn(final ServerOptions before) {
        return new ServerOptions(
                hostHeader == null ? before.sendsName() : hostHeader == HostHeader.SERVER,
                Objects.requireNonNullElse(cancels, before.cancels()),
                Objects.requireNonNullElse(usesHttp2, before.usesHttp2()),
                Objects.requireNonNullElse(checkHost, before.checkHost()),
                checked(
                        "--health-timeout is 1ms to 9s",
                        checkTimeout,
                        LONGEST_CHECK,
                        before.checkTimeout()),
                checked("--idle-timeout is 1ms to 24h", idleTimeout, LONGEST, before.idleTimeout()),
                checked(
                        "--queue-timeout is 1ms to 24h",
                        queueTimeout,
                        LONGEST,
                        before.queueTimeout()),
                checked("--keep-alive is 1ms to 24h", keepAlive, LONGEST, before.keepAlive()),
                "");
    }

    private static Duration checked(
            final String range,
            final Duration given,
            final Duration longest,
            final Duration before) {
        Checks.check(
                given == null
                        || given.isZero()
                        || given.toMillis() >= 1 && given.compareTo(longest) <= 0,
                range + ", or 0s for the default");
        return Objects.requireNonNullElse(given, before);
    }
}
