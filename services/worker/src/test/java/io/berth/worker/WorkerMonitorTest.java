package io.berth.worker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.kernel.LauncherCpu;
import io.berth.metrics.MetricsServer;
import io.berth.testing.Eventually;
import io.berth.transport.FreePorts;
import io.berth.worker.load.LoadMeter;
import io.berth.worker.load.ProcessHost;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a worker without a cluster reports of its host. */
@Timeout(60)
class WorkerMonitorTest implements ProcessHost {
    private static final String FAULT = "the worker cannot write to /code";

    @Test
    void shouldReportItsCpusAndTheFaultOfItsHost(@TempDir final Path directory) throws IOException {
        final FreePorts ports = new FreePorts();
        final String http = "127.0.0.1:" + ports.nextPair();
        final WorkerContext context =
                WorkerContext.load(
                        Files.writeString(
                                directory.resolve("worker.properties"),
                                String.join(
                                        "\n",
                                        "berth.worker.name=w",
                                        "berth.worker.endpoint=127.0.0.1:" + ports.nextPair(),
                                        "berth.cluster.ingress=0=127.0.0.1:" + ports.nextPair(),
                                        "berth.keys.file="
                                                + Files.writeString(
                                                        directory.resolve("keys"),
                                                        "w 1 " + "ab".repeat(32)),
                                        "berth.aeron.dir=" + directory.resolve("aeron"),
                                        "berth.http.address=" + http,
                                        "berth.worker.cores=1.5",
                                        "berth.worker.speed=700")));
        final WorkerMonitor monitor = new WorkerMonitor("w");
        try (WorkerDriver driver = WorkerDriver.launch(context, line -> {});
                MetricsServer ignored =
                        MetricsServer.start(
                                context.metrics(),
                                monitor,
                                null,
                                line -> {},
                                IllegalStateException::new);
                LoadMeter meter = LoadMeter.start(context.load(), this, () -> {}, line -> {})) {
            final WorkerAgent agent =
                    new WorkerAgent(context, driver, new WorkerAgent.Parts(), line -> {});
            monitor.watch(agent.counters(), meter);
            Eventually.await(
                    Duration.ofSeconds(30),
                    () -> "a measurement",
                    agent::doWork,
                    () -> meter.latest() != null);

            assertEquals(FAULT, monitor.whyNotReady());
            try (InputStream body =
                    URI.create("http://" + http + "/metrics")
                            .toURL()
                            .openConnection(Proxy.NO_PROXY)
                            .getInputStream()) {
                final String text = new String(body.readAllBytes(), UTF_8);
                for (final String line :
                        new String[] {
                            "host_fault 1.0",
                            "spares 0.0",
                            "process_starts_total{spare=\"yes\"} 0.0",
                            "cpu_cores 1.5",
                            "cpu_speed 700.0",
                            "cpu_available_cores ",
                            "cpu_idle_cores "
                        }) {
                    assertTrue(text.contains("\nberth_worker_" + line), text);
                }
            }
        }
    }

    @Override
    public LauncherCpu cpuTime() {
        return LauncherCpu.ZERO;
    }

    @Override
    public String fault() {
        return FAULT;
    }
}
