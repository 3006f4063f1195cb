package io.berth.worker.lambda;

import io.berth.code.CodeClient;
import io.berth.config.ProcessProperties;
import io.berth.control.AnyNode;
import io.berth.events.EventClient;
import io.berth.isolation.IsolationSettings;
import io.berth.isolation.LauncherKind;
import io.berth.isolation.MicroVmSettings;
import io.berth.logs.search.LogQuery;
import io.berth.logs.search.LogScan;
import io.berth.requests.CodeHint;
import io.berth.requests.ImageRequest;
import io.berth.requests.RuntimeInventory;
import io.berth.requests.SecretClient;
import io.berth.worker.WorkerContext;
import io.berth.worker.WorkerPlatform;
import io.berth.worker.billing.UsageRecorder;
import io.berth.worker.control.WorkerRoute;
import io.berth.worker.load.ProcessHost;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.output.LogsRoute;
import io.berth.worker.process.ImageLoader;
import io.berth.worker.process.Prefetcher;
import io.berth.worker.process.ProcessSandboxes;
import io.berth.worker.process.ProcessSettings;
import io.berth.worker.process.ThreadSandboxes;
import io.berth.worker.protocol.WorkerSettings;
import io.berth.worker.runtime.InventoryRoute;
import io.berth.worker.runtime.LabelWatch;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.JarHandlers;
import io.berth.worker.usage.Metering;
import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** The part of a worker that runs Lambda's functions in processes. */
public record LambdaWorker(ProcessSettings settings) implements WorkerPlatform {
    /** The service that a worker finds. */
    public static final class Reader implements Provider {
        @Override
        public WorkerPlatform read(
                final ProcessProperties properties, final String workerName, final Path logDir) {
            return new LambdaWorker(
                    ProcessSettings.read(
                            properties, WorkerContext.ownFile(logDir, "sandboxes", workerName)));
        }
    }

    /** Returns the settings for processes of a worker that has found this platform. */
    public static ProcessSettings settingsOf(final WorkerContext worker) {
        return ((LambdaWorker) worker.platform()).settings;
    }

    @Override
    public WorkerSettings offer(final WorkerSettings worker, final Consumer<String> warnings) {
        final List<String> labels = settings.runtimes().labelsToTry(worker.labels(), warnings);
        return MicroVmMemory.apply(
                worker.with(draft -> draft.labelsWithRuntimes = labels), settings.isolation());
    }

    @Override
    public Running start(
            final WorkerContext context, final EventLoop sharedLoop, final Consumer<String> log) {
        final String ingress = context.ingressEndpoints();
        return new Started(
                settings,
                context,
                new ProcessSandboxes(
                                settings,
                                () -> new CodeClient(ingress, context::identity),
                                new SecretClient(new AnyNode(ingress, context::identity)),
                                log,
                                sharedLoop)
                        .guardEventStoreOf(new AnyNode(ingress, context::identity)),
                log);
    }

    @Override
    public ActiveSandbox.Starter warmUpSandboxes(final EventLoop loop) {
        return new ThreadSandboxes(loop);
    }

    private static final class Started implements Running {
        private final ProcessSettings settings;
        private final WorkerContext context;
        private final ProcessSandboxes sandboxes;
        private final Consumer<String> log;
        private LabelWatch labels;

        Started(
                final ProcessSettings settings,
                final WorkerContext context,
                final ProcessSandboxes sandboxes,
                final Consumer<String> log) {
            this.settings = settings;
            this.context = context;
            this.sandboxes = sandboxes;
            this.log = log;
        }

        @Override
        public ActiveSandbox.Starter processes() {
            return sandboxes;
        }

        @Override
        public ProcessHost host() {
            return sandboxes;
        }

        @Override
        public JarHandlers.Store storedJars() {
            return sandboxes::fetchJar;
        }

        @Override
        public Map<String, WorkerRoute> routes(final FunctionLogs logs) {
            final LogsRoute search = new LogsRoute(logs, context.settings().name());
            return Map.ofEntries(
                    Map.entry(LogQuery.PATH, search),
                    Map.entry(LogScan.PATH, search::answerScan),
                    Map.entry(CodeHint.PATH, new Prefetcher(sandboxes, settings)),
                    Map.entry(ImageRequest.PATH, new ImageLoader(sandboxes::prepare)),
                    Map.entry(RuntimeInventory.PATH, new InventoryRoute(settings.runtimes())),
                    Map.entry(SecretClient.ANNOUNCE, sandboxes.secrets()));
        }

        @Override
        public Metering.Sink usage() {
            final String name = context.settings().name();
            final EventClient store =
                    new EventClient(context.ingressEndpoints(), context::identity, Duration.ZERO);
            return new UsageRecorder(
                    name,
                    Path.of(
                            WorkerContext.ownFile(context.functionLogDir(), "usage", name)
                                    + ".cbor"),
                    store.usage()::report,
                    log);
        }

        @Override
        public CompletionStage<EventLoop> eventLoop() {
            return sandboxes.eventLoop();
        }

        @Override
        public void watchLabels(final Consumer<List<String>> listener) {
            labels =
                    new LabelWatch(
                            settings.runtimes(),
                            context.settings().labels(),
                            context.settings().labelsWithRuntimes(),
                            lists -> {
                                log.accept(
                                        "the runtimes have changed: "
                                                + lists.stream().findFirst().orElse("none"));
                                listener.accept(lists);
                            });
        }

        @Override
        public void awaitHostCheck() {
            sandboxes.awaitTestSandbox();
        }

        @Override
        public void close() {
            CloseHelper.closeAll(labels, sandboxes);
        }
    }

    /**
     * Turns the cost of micro-VMs into the one figure that the balancer adds to each sandbox. What
     * that figure cannot express is withheld from the memory that the worker offers.
     */
    private static final class MicroVmMemory {
        /** Lambda's default and smallest size. */
        private static final int FUNCTION_MB = 128;

        private MicroVmMemory() {}

        /** Returns the settings with which a worker of this isolation registers. */
        static WorkerSettings apply(
                final WorkerSettings settings, final IsolationSettings isolation) {
            if (isolation.kind() != LauncherKind.MICROVM) {
                return settings;
            }
            final int fixedMb = MicroVmSettings.overheadMb(0);
            final int proportionalMb = MicroVmSettings.overheadMb(settings.memoryMb()) - fixedMb;
            final int sparesMb =
                    isolation.microVm().spares() * MicroVmSettings.overheadMb(FUNCTION_MB);
            final int offeredMb = settings.memoryMb() - proportionalMb - sparesMb;
            if (offeredMb < FUNCTION_MB + fixedMb) {
                throw ProcessProperties.bad(
                        "berth.worker.memory.mb",
                        Integer.toString(settings.memoryMb()),
                        "enough for a micro-VM of %s MB and for the %s MB of berth.worker.microvm.spares"
                                .formatted(FUNCTION_MB + fixedMb + proportionalMb, sparesMb));
            }
            return settings.with(
                    draft -> {
                        draft.memoryMb = offeredMb;
                        draft.guestOverheadMb = fixedMb;
                    });
        }
    }
}
