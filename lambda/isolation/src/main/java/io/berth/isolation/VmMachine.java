package io.berth.isolation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.channel.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A micro-VM that boots without a function, and can then be given one. Thread safe. */
final class VmMachine {
    private static final int LAST_WORDS_CHARS = 300;

    private final HostGuest sandbox;
    private final long memoryBytes;
    private final CompletableFuture<AgentLink> agent = new CompletableFuture<>();
    private volatile Consumer<Channel> connections = Channel::close;

    /** Starts the boot. After a failure, nothing is left of the sandbox. */
    VmMachine(
            final MonitorSandbox monitors,
            final HostGuest sandbox,
            final int memoryMb,
            final Duration patience)
            throws IOException {
        this.sandbox = sandbox;
        memoryBytes = (long) memoryMb << 20;
        monitors.start(sandbox, memoryMb, this::accept);
        sandbox.end().thenRun(() -> agent.completeExceptionally(new IOException()));
        agent.orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(link -> link.exit)
                .whenComplete((end, failure) -> sandbox.kill());
    }

    /**
     * Takes a connection of the guest. No function runs before the first, so that is the agent's.
     */
    void accept(final Channel channel) {
        if (hasBooted()) {
            channel.pipeline().addLast(new SyncGate(agent.join()));
            connections.accept(channel);
        } else {
            agent.complete(new AgentLink(channel, memoryBytes));
        }
    }

    /** Sets the receiver of the function's connections. */
    void serve(final Consumer<Channel> receiver) {
        connections = receiver;
    }

    HostGuest sandbox() {
        return sandbox;
    }

    boolean hasBooted() {
        return agent.isDone() && !agent.isCompletedExceptionally();
    }

    AgentLink awaitBoot() throws IOException {
        try {
            return agent.join();
        } catch (final CompletionException failed) {
            throw new IOException(
                    failed.getCause() instanceof TimeoutException
                            ? "the micro-VM did not boot in time: check the host's load"
                            : "the micro-VM does not boot: " + lastWords(),
                    failed);
        }
    }

    /** Returns what the monitor and the console have printed, as a short and harmless line. */
    String lastWords() {
        try {
            final InputStream output = sandbox.output();
            final String said =
                    new String(output.readNBytes(output.available()), ISO_8859_1)
                            .lines()
                            .filter(line -> !line.startsWith("{"))
                            .collect(Collectors.joining(" "));
            final String line = Programs.oneLine(said.replaceAll("[^ -~]", " "));
            return line.substring(0, Math.min(line.length(), LAST_WORDS_CHARS));
        } catch (final IOException unreadable) {
            return unreadable.getMessage();
        }
    }

    /** Kills the machine, and waits until nothing is left of it. */
    void discard() {
        sandbox.kill();
        sandbox.end().join();
    }
}
