package io.berth.worker;

import io.berth.config.ProcessProperties;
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
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * What the Lambda platform adds to a worker, with its settings. A worker that finds no {@link
 * Provider} forwards calls to attached servers, and runs synthetic and in-process functions.
 */
public interface WorkerPlatform {
    /** The service that {@link java.util.ServiceLoader} finds. */
    interface Provider {
        /**
         * Reads the platform's settings, and changes nothing on the host.
         *
         * @param logDir the directory for function output, next to which other files go by default.
         */
        WorkerPlatform read(ProcessProperties properties, String workerName, Path logDir);
    }

    /** Returns the settings to register with, such as those with the labels of runtimes. */
    WorkerSettings offer(WorkerSettings settings, Consumer<String> warnings);

    /**
     * @param sharedLoop the event loop of a front end in this process, or null.
     * @param log receives log lines from any thread.
     */
    Running start(WorkerContext context, EventLoop sharedLoop, Consumer<String> log);

    /** Returns stand-ins for processes, which end with the loop, or null if none ever run. */
    ActiveSandbox.Starter warmUpSandboxes(EventLoop loop);

    /** The platform's part of a running worker. Closing it ends all its processes. */
    interface Running extends AutoCloseable {
        /** Returns what starts functions in processes, or null. */
        ActiveSandbox.Starter processes();

        ProcessHost host();

        /** Returns the jars that the cluster stores, or null. */
        JarHandlers.Store storedJars();

        /** Returns the additional routes of the control port, by path. */
        Map<String, WorkerRoute> routes(FunctionLogs logs);

        /** Returns a new recipient of the counts of functions. */
        Metering.Sink usage();

        /** Completes with the event loop that serves the processes, when the first one starts. */
        CompletionStage<EventLoop> eventLoop();

        /** Passes each change of {@link WorkerSettings#labelsWithRuntimes} on, from any thread. */
        void watchLabels(Consumer<List<String>> listener);

        /** Waits a limited time until {@link ProcessHost#fault} is known. */
        void awaitHostCheck();

        @Override
        void close();
    }
}
