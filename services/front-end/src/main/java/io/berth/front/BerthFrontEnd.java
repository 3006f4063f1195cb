package io.berth.front;

import io.berth.config.ConfigurationException;
import io.berth.config.OpenJars;
import io.berth.config.ProcessLog;
import io.berth.config.SpawnHelper;
import io.berth.control.NodeListWatch;
import io.berth.control.SelfRestart;
import io.berth.metrics.HttpAddress;
import io.berth.tls.ClusterTls;
import io.berth.transport.DriverSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Main class of a front end: one argument, the path of its properties file. SIGTERM drains it. Exit
 * codes: 0 after a graceful stop, 1 unexpected, 2 configuration, 3 port in use.
 */
public final class BerthFrontEnd {
    /** The text that precedes the URL in the log line written once the port is bound. */
    public static final String LISTENS = "listens at ";

    /** The exit code for an invalid configuration, which a restart does not fix. */
    public static final int USAGE = 2;

    /** The file next to the key in which the front end keeps the nodes' current addresses. */
    public static final String NODES_FILE = "front-end.nodes";

    private static final int UNEXPECTED = 1;

    private static final int IN_USE = 3;
    private static final long WATCH_NS = TimeUnit.SECONDS.toNanos(1);

    private static volatile int exitCode;
    private static volatile boolean isEnding;

    private BerthFrontEnd() {}

    public static void main(final String[] args) {
        if (args.length != 1) {
            System.err.println("usage: BerthFrontEnd <properties file>");
            System.exit(USAGE);
        }
        SpawnHelper.avoid();
        OpenJars.hold();
        final ProcessLog log = new ProcessLog(System.err, "berth front end");
        // Netty's leak detector would record a stack trace for every 128th buffer.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
        // Otherwise Netty derives channel IDs from a MAC address, and warns if it finds none.
        System.getProperties().putIfAbsent("io.netty.machineId", "02:00:00:00:00:00");
        // A peer could otherwise demand any number of handshakes on one connection.
        System.getProperties().putIfAbsent("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        DriverSetup.readOnlyReadableSockets();
        try {
            exitCode = run(Path.of(args[0]), log);
        } catch (final ConfigurationException problem) {
            log.accept(problem.getMessage());
            exitCode = USAGE;
        } catch (final RuntimeException problem) {
            log.accept("did not start: " + problem);
            exitCode = UNEXPECTED;
        }
        System.exit(exitCode);
    }

    private static int run(final Path file, final ProcessLog log) {
        final FrontEndSettings settings = FrontEndSettings.load(file, log);
        final SelfRestart restart =
                new SelfRestart(
                        file,
                        FrontEnd::check,
                        () -> {
                            log.accept("exits for a rolling restart");
                            System.exit(0);
                        });

        ClusterTls.useInProcess(settings.tls().internal().checked());
        final Path key = settings.keyFile();
        NodeListWatch.start(
                settings.ingress(), key == null ? null : key.resolveSibling(NODES_FILE), log);
        DriverSetup.forService(
                settings.responsePorts().first(), settings.responsePorts().last(), log);
        final FrontEnd frontEnd;
        try {
            frontEnd = FrontEnd.start(settings, log);
        } catch (final IOException problem) {
            log.accept(
                    "%s=%s can't be used (%s): give an address of this host and a free TCP port"
                            .formatted(HttpAddress.KEY, settings.url(), problem.getMessage()));
            return IN_USE;
        }
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> end(frontEnd, log), "berth-front-shutdown"));
        log.accept(
                LISTENS
                        + settings.url()
                        + (!settings.requiresAccessKeys() ? ", without access keys" : ""));
        frontEnd.followLeader(restart);
        while (frontEnd.whyNotLive() == null || isEnding) {
            LockSupport.parkNanos(WATCH_NS);
        }
        log.accept("ends: " + frontEnd.whyNotLive());
        return UNEXPECTED;
    }

    private static void end(final FrontEnd frontEnd, final ProcessLog log) {
        isEnding = true;
        frontEnd.close();
        log.accept("has ended");
        Runtime.getRuntime().halt(exitCode);
    }
}
