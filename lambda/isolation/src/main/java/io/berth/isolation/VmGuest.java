package io.berth.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.kernel.CpuTime;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A function in a micro-VM. The host enforces its CPU share, freezing and killing on the monitor,
 * and measures its CPU time there. Output, exits and the peak of memory come from the agent.
 */
final class VmGuest implements Guest {
    private final VmMachine machine;
    private final HostGuest monitor;
    private final AgentLink link;
    private final CpuTime ofBoot;
    private final ExtensionPipe extensions;
    private final CompletableFuture<GuestEnd> end = new CompletableFuture<>();
    private volatile boolean isKilled;

    VmGuest(
            final VmMachine machine,
            final AgentLink link,
            final GuestSpec spec,
            final Executor threads,
            final Consumer<String> warnings) {
        this.machine = machine;
        this.link = link;
        monitor = machine.sandbox();
        ofBoot = monitor.cpuTime();
        extensions =
                spec.extensions().isEmpty()
                        ? null
                        : new ExtensionPipe(
                                link.extensionOutput,
                                () -> order("release"),
                                spec.extensions().size(),
                                link::endOf);
        final CompletableFuture<Void> pump =
                extensions == null
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.runAsync(extensions::pump, threads);
        final String name = spec.tenant() + "/" + spec.function();
        monitor.end()
                .thenAccept(
                        ofMonitor -> {
                            final GuestEnd why =
                                    explain(
                                            ofMonitor,
                                            reason ->
                                                    warnings.accept(
                                                            "a micro-VM of "
                                                                    + name
                                                                    + " has failed: "
                                                                    + reason));
                            sealOutput(pump);
                            end.complete(why);
                        });
    }

    private GuestEnd explain(final GuestEnd ofMonitor, final Consumer<String> failure) {
        try {
            link.exit.completeExceptionally(new IOException("its connection closed"));
            return link.exit.join();
        } catch (final CompletionException broken) {
            if (isKilled) {
                return new GuestEnd(GuestEnd.Cause.KILLED, GuestEnd.SIGKILL);
            }
            final String reason =
                    ofMonitor.cause() == GuestEnd.Cause.KILLED
                            ? broken.getCause().getMessage()
                            : machine.lastWords();
            failure.accept(reason);
            final ByteBuf line =
                    Unpooled.copiedBuffer("\nThe micro-VM has failed: " + reason + "\n", UTF_8);
            link.output.offer(line, line.readableBytes());
            return ofMonitor.cause() == GuestEnd.Cause.OUT_OF_MEMORY
                    ? ofMonitor
                    : new GuestEnd(GuestEnd.Cause.SIGNALLED, GuestEnd.SIGKILL);
        }
    }

    private void sealOutput(final CompletableFuture<Void> pump) {
        link.output.seal();
        link.extensionOutput.seal();
        if (extensions != null) {
            extensions.stopWaiting();
            pump.join();
            extensions.seal();
        }
    }

    private void order(final String name) {
        if (!link.exit.isDone()) {
            link.send(new VmOrders().add(name));
        }
    }

    @Override
    public InputStream output() {
        return link.output;
    }

    @Override
    public CompletableFuture<GuestEnd> end() {
        return end;
    }

    @Override
    public void kill() {
        isKilled = true;
        monitor.kill();
    }

    @Override
    public void terminateRuntime() {
        order("terminate");
    }

    @Override
    public void killRuntime() {
        order("kill");
    }

    @Override
    public GuestExtensions extensions() {
        return extensions;
    }

    @Override
    public boolean hasOwnPorts() {
        return true;
    }

    @Override
    public CompletableFuture<Channel> connect(final int port, final ChannelHandler handler) {
        return monitor.connect(port, handler);
    }

    @Override
    public synchronized void freeze() {
        monitor.freeze();
        if (monitor.isFrozen()) {
            link.setFrozen(true);
        }
    }

    @Override
    public synchronized void thaw() {
        if (monitor.isFrozen()) {
            monitor.thaw();
            link.setFrozen(false);
        }
    }

    @Override
    public boolean isFrozen() {
        return monitor.isFrozen();
    }

    @Override
    public CpuTime cpuTime() {
        return monitor.cpuTime().minus(ofBoot);
    }

    @Override
    public long peakMemoryBytes() {
        return link.peakBytes();
    }
}
