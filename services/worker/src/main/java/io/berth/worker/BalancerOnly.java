package io.berth.worker;

import io.berth.config.ProcessProperties;
import io.berth.errors.Errors;
import io.berth.kernel.LauncherCpu;
import io.berth.worker.control.WorkerRoute;
import io.berth.worker.load.ProcessHost;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.protocol.WorkerSettings;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.JarHandlers;
import io.berth.worker.usage.Metering;
import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Stands in for the platform on a worker that has none, and so starts no processes. */
final class BalancerOnly implements WorkerPlatform, WorkerPlatform.Running, ProcessHost {
    /** The settings that only the platform reads, without their prefix. */
    private static final String KEYS =
            """
            code.cache default.layers endpoint.scope endpoint.sdks endpoint.url image.cache
            installed.runtimes isolation microvm.accelerator microvm.guest microvm.spares
            network.allow network.deny other.runtimes runtime.image runtime.java runtime.node
            runtime.provided runtime.python runtime.ruby sandbox.dir service.endpoints spares
            """;

    /** Only warns about the platform's settings, so that a host can change its package. */
    static WorkerPlatform read(
            final ProcessProperties properties, final String workerName, final Path logDir) {
        final List<String> unused =
                Stream.of(KEYS.split("\\s+"))
                        .map(key -> "berth.worker." + key)
                        .filter(key -> properties.text(key) != null)
                        .toList();
        if (!unused.isEmpty()) {
            properties.warn(Errors.needsPlatform("setting " + String.join(", ", unused)));
        }
        // It names a file to hide from sandboxes, and reading the key makes it known.
        properties.text("berth.master.key");
        return new BalancerOnly();
    }

    @Override
    public WorkerSettings offer(final WorkerSettings settings, final Consumer<String> warnings) {
        return settings;
    }

    @Override
    public Running start(
            final WorkerContext context, final EventLoop sharedLoop, final Consumer<String> log) {
        return this;
    }

    @Override
    public ActiveSandbox.Starter warmUpSandboxes(final EventLoop loop) {
        return null;
    }

    @Override
    public ActiveSandbox.Starter processes() {
        return null;
    }

    @Override
    public ProcessHost host() {
        return this;
    }

    @Override
    public JarHandlers.Store storedJars() {
        return null;
    }

    @Override
    public Map<String, WorkerRoute> routes(final FunctionLogs logs) {
        return Map.of();
    }

    @Override
    public Metering.Sink usage() {
        return (batch, isLast) -> Long.MAX_VALUE;
    }

    @Override
    public CompletionStage<EventLoop> eventLoop() {
        return new CompletableFuture<>();
    }

    @Override
    public void watchLabels(final Consumer<List<String>> listener) {}

    @Override
    public void awaitHostCheck() {}

    @Override
    public LauncherCpu cpuTime() {
        return LauncherCpu.ZERO;
    }

    @Override
    public String fault() {
        return null;
    }

    @Override
    public void close() {}
}
