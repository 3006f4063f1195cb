package io.berth.front;

import io.berth.config.OldGeneration;
import io.berth.config.OpenJars;
import io.berth.config.ProcessLog;
import io.berth.config.SpawnHelper;
import io.berth.transport.DriverSetup;
import java.io.PrintStream;
import java.nio.file.Path;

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

    /** The system property that lets a front end start beside the one that it replaces. */
    public static final String TAKES_OVER = "io.berth.front.takes.over";

    private BerthFrontEnd() {}

    public static void main(final String[] args) {
        if (args.length != 1) {
            System.err.println("usage: BerthFrontEnd <properties file>");
            System.exit(USAGE);
        }
        prepareProcess();
        final FrontEndRun run =
                FrontEndRun.start(
                        Path.of(args[0]),
                        logTo(System.err),
                        SharedProcess.NONE,
                        Boolean.getBoolean(TAKES_OVER));
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> {
                                    run.stop();
                                    Runtime.getRuntime().halt(run.awaitEnd());
                                },
                                "berth-front-shutdown"));
        System.exit(run.awaitEnd());
    }

    /** Returns a log that names the front end in each line. */
    public static ProcessLog logTo(final PrintStream stream) {
        return new ProcessLog(stream, "berth front end");
    }

    /** Applies the settings of the JVM that a front end needs. Call it first in a main method. */
    public static void prepareProcess() {
        SpawnHelper.avoid();
        OpenJars.hold();
        OldGeneration.limitGrowth();
        // Netty's leak detector would record a stack trace for every 128th buffer.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
        // Otherwise Netty derives channel IDs from a MAC address, and warns if it finds none.
        System.getProperties().putIfAbsent("io.netty.machineId", "02:00:00:00:00:00");
        // A peer could otherwise demand any number of handshakes on one connection.
        System.getProperties().putIfAbsent("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        DriverSetup.readOnlyReadableSockets();
    }
}
