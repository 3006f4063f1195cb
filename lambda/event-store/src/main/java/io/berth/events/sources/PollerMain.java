package io.berth.events.sources;

import io.berth.concurrent.BackgroundThread;
import io.berth.config.OldGeneration;
import io.berth.config.OpenJars;
import io.berth.config.SpawnHelper;
import io.berth.events.Mapping;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** The process that polls brokers for a member. It exits when the member does. */
public final class PollerMain {
    private static final long STATUS_MS = 100;
    private static final long HEARTBEAT_MS = 2_000;

    private final PollerLink link =
            new PollerLink(System.in, new FileOutputStream(FileDescriptor.out));
    private final RemoteTarget target = new RemoteTarget(link);
    private final Pollers pollers =
            new Pollers(target, line -> link.send(new PollerMessage.Warning(line)));
    private final BackgroundThread reporter =
            new BackgroundThread("berth-pollers-status", 0, this::report);

    private PollerMain() {}

    /** Takes no arguments, and exchanges messages over its standard input and output. */
    public static void main(final String[] args) {
        SpawnHelper.avoid();
        OpenJars.hold();
        OldGeneration.limitGrowth();
        // What a library prints must not get between the messages.
        System.setOut(new PrintStream(new FileOutputStream(FileDescriptor.err), true));
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, failure) ->
                        Runtime.getRuntime()
                                .halt(
                                        failure instanceof OutOfMemoryError
                                                ? PollerProcess.OUT_OF_MEMORY
                                                : 1));
        try {
            Files.writeString(Path.of("/proc/self/oom_score_adj"), "500");
        } catch (final IOException notLinux) {
            // It only makes the kernel kill this process before the member.
        }
        new PollerMain().receive();
    }

    private void receive() {
        reporter.start();
        try {
            while (true) {
                final PollerMessage message = link.receive();
                if (message instanceof PollerMessage.Setup setup) {
                    setup.properties().forEach(System.getProperties()::putIfAbsent);
                } else if (message instanceof PollerMessage.Assign assign) {
                    target.retain(
                            assign.mappings().stream()
                                    .map(Mapping::target)
                                    .collect(Collectors.toSet()));
                    pollers.update(assign);
                } else {
                    target.onResponse(message);
                }
            }
        } catch (final IOException memberExited) {
            Runtime.getRuntime().halt(0);
        }
    }

    private void report() {
        PollerMessage.Status sent = null;
        long sentMs = 0;
        while (!reporter.pause(STATUS_MS) && !pollers.haveEnded()) {
            final PollerMessage.Status status = pollers.status();
            if (!status.equals(sent) || Poller.nowMs() - sentMs >= HEARTBEAT_MS) {
                link.send(status);
                sent = status;
                sentMs = Poller.nowMs();
            }
        }
        Runtime.getRuntime().halt(0);
    }
}
