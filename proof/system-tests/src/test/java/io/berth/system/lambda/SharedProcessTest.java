package io.berth.system.lambda;

import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.read;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.authority.MasterKey;
import io.berth.ops.cluster.RollingRestart;
import io.berth.ops.cluster.ServiceRestart;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.ProcessIdentity;
import io.berth.ops.local.Signal;
import io.berth.ops.local.Supervisor;
import io.berth.proof.harness.Harness;
import io.berth.relay.BerthRelay;
import io.berth.relay.Standby;
import io.berth.testing.Berth;
import io.berth.testing.Eventually;
import io.berth.testing.Http;
import io.berth.testing.Output;
import io.berth.testing.Program;
import io.berth.testing.Zip;
import io.berth.tls.PemFile;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A front end in its worker's process: in a local cluster, and as the services of a host. */
@Tag("long")
@Tag("concurrent")
class SharedProcessTest {
    private static final String JOINS = "runs in the worker's process";
    private static final String LISTENS = "listens at";
    private static final String WARNING = "shares its heap with the front end";

    @TempDir private Path directory;
    private final List<Service> services = new ArrayList<>();
    private Berth berth;
    private LocalCluster cluster;
    private LocalProcess worker;
    private LocalProcess frontEnd;
    private String url;

    /** A process as systemd would run it. */
    private record Service(Process process, Path log) {
        void awaitLog(final String text, final int times) {
            Eventually.await(
                    Harness.LIMIT,
                    () -> text + " in " + read(log),
                    () -> read(log).lines().filter(line -> line.contains(text)).count() >= times);
        }

        void awaitExit(final int code) {
            Eventually.await(Harness.LIMIT, () -> read(log), () -> !process.isAlive());
            assertEquals(code, process.exitValue(), () -> read(log));
        }

        void terminate() {
            process.destroy();
            awaitExit(0);
        }
    }

    @AfterEach
    void stopProcesses() {
        services.forEach(service -> Program.kill(service.process()));
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void shouldKeepEitherRoleServingWhileTheOtherRestarts() throws IOException {
        start(1, "");
        final ProcessIdentity first = awaitOneProcess();

        assertTrue(frontEnd.stop(Harness.LIMIT));
        assertFalse(isListening());
        assertHas(berth.ok("invoke echo 7"), "7");
        berth.ok("cluster start");
        assertEquals(first, awaitOneProcess());

        assertAlwaysReady(() -> assertTrue(worker.stop(Harness.LIMIT)));
        final ProcessIdentity apart = frontEnd.identity().orElseThrow();
        assertFalse(first.isAlive());
        assertHas(Http.get(url + "/2015-03-31/functions").expect(200), "echo");
        berth.ok("cluster start");
        assertFalse(apart.isAlive());
        final ProcessIdentity second = awaitOneProcess();

        new ServiceRestart(
                        cluster,
                        new RollingRestart.Limits(Harness.LIMIT, Harness.LIMIT, Harness.LIMIT),
                        Harness.LIMIT,
                        line -> {})
                .run();
        assertNotEquals(second, awaitOneProcess());
        assertHas(berth.ok("cluster status"), "(in the process of worker-0)");

        final ProcessIdentity killed = awaitOneProcess();
        try (Supervisor supervisor = new Supervisor(cluster, line -> {}).start()) {
            eventually("supervision", () -> supervisor.watches(frontEnd));
            worker.signal(Signal.KILL);
            eventually(
                    "both restarts",
                    () -> supervisor.restarts(worker) > 0 && supervisor.restarts(frontEnd) > 0);
            assertNotEquals(killed, awaitOneProcess());
        }

        assertLacks(read(worker.logFile()), WARNING);
        berth.ok("functions create inside --handler", handlerJar() + "#Echo");
        berth.ok("invoke inside 7");
        assertHas(read(worker.logFile()), WARNING);
    }

    @Test
    void shouldLetAnotherCommandDeleteASupervisedCluster() throws IOException {
        berth = BERTH.with("--dir", directory.resolve("cluster"));
        final Path log = directory.resolve("supervisor.log");
        final Program start =
                berth.inChild(
                        directory,
                        "cluster start --supervise --nodes 1 --workers 1 --event-members 0",
                        "--warm-up",
                        "0s",
                        "--http",
                        new FreePorts().next());
        final Service supervisor = new Service(start.start(log), log);
        services.add(supervisor);
        supervisor.awaitLog("supervising", 1);
        assertHas(read(log), "starting front-end-0, with worker-0 in the same process");

        final LocalProcess relay = LocalCluster.open(directory.resolve("cluster")).worker(0);
        relay.signal(Signal.KILL);
        supervisor.awaitLog("worker-0 exited with code 137", 1);
        eventually("the restart", relay::isRunning);
        berth.ok("cluster stop --delete");

        supervisor.awaitExit(0);
        assertFalse(Files.exists(directory.resolve("cluster")));
    }

    @Test
    void shouldStaySeparateUntilAnOptionSaysOtherwise() throws IOException {
        start(1, " --separate");
        assertLacks(read(settings(worker)), "berth.relay.socket");
        restart("");
        assertNotEquals(worker.identity(), frontEnd.identity());

        assertHas(restart(" --no-separate"), "changed: berth.relay.socket");
        awaitOneProcess();
        berth.ok("cluster stop");
        assertFalse(Files.exists(worker.directory().resolve("relay.socket")));

        final String valid = read(settings(worker));
        Files.writeString(settings(worker), "berth.worker.drain=soon\n", APPEND);
        assertHas(berth.run("cluster start").err(), "worker-0 has exited", "drain=soon");
        Files.writeString(settings(worker), valid);

        berth.ok("cluster start --separate");
        assertNotEquals(worker.identity(), frontEnd.identity());
        awaitEcho();
    }

    @Test
    void shouldMoveTheFrontEndOfAHostWithoutEndingItsService() throws IOException {
        startAsHost();
        final Service standby = service(Standby.class, frontEnd, "");
        standby.awaitLog(LISTENS, 1);
        assertHas(read(standby.log()), "until a worker opens");
        awaitReady();

        assertAlwaysReady(
                () -> {
                    service(BerthRelay.class, worker, "berth.worker.drain=soon").awaitExit(2);
                    assertLacks(read(standby.log()), JOINS);
                    final Service relay = service(BerthRelay.class, worker, "");
                    standby.awaitLog(JOINS, 1);
                    standby.awaitLog("has moved", 1);
                    awaitEcho();
                    relay.terminate();
                });
        assertHas(
                read(standby.log()),
                "moves to a process of its own, because the worker is stopping");

        final Service killed = service(BerthRelay.class, worker, "");
        standby.awaitLog(JOINS, 2);
        killed.process().destroyForcibly();
        standby.awaitLog("moves to a process of its own, because the worker has exited", 1);
        awaitReady();

        service(BerthRelay.class, worker, "");
        standby.awaitLog(JOINS, 3);
        awaitEcho();
        standby.terminate();
        assertFalse(isListening());
        assertHas(berth.ok("invoke echo 7"), "7");
    }

    @Test
    void shouldGiveTheServiceTheExitCodeAndRefusalOfItsFrontEnd() throws IOException {
        startAsHost();
        final Service relay = service(BerthRelay.class, worker, "");
        relay.awaitLog(": ready", 1);

        final Service invalid = service(Standby.class, frontEnd, "berth.front.drain=soon");
        invalid.awaitExit(2);
        assertHas(read(invalid.log()), "berth.front.drain=soon is not allowed");
        try (ServerSocket ignored =
                new ServerSocket(URI.create(url).getPort(), 1, InetAddress.getLoopbackAddress())) {
            service(Standby.class, frontEnd, "").awaitExit(3);
        }

        final Service killed = service(Standby.class, frontEnd, "");
        killed.awaitLog(JOINS, 1);
        killed.process().destroyForcibly();
        eventually("the front end to stop with its service", () -> !isListening());

        final Service refused =
                service(Standby.class, frontEnd, "berth.tls=optional\nberth.tls.ca=" + authority());
        refused.awaitLog("because the worker was started with another value of berth.tls", 1);
        awaitEcho();
        refused.terminate();

        final Service off = service(Standby.class, frontEnd, "berth.relay.socket=off");
        awaitEcho();
        off.terminate();
        assertLacks(read(off.log()), "process");
        relay.terminate();
    }

    @Test
    void shouldStayInItsOwnProcessIfItsChangedSettingsDoNotStart() throws IOException {
        startAsHost();
        final Service standby = service(Standby.class, frontEnd, "");
        standby.awaitLog(LISTENS, 1);
        Files.writeString(
                standby.log().resolveSibling("settings"), "berth.front.drain=soon\n", APPEND);

        service(BerthRelay.class, worker, "");

        standby.awaitLog("keeps running in a process of its own", 1);
        awaitEcho();
        standby.terminate();
        assertEquals(1, read(standby.log()).lines().filter(line -> line.contains("=soon")).count());
    }

    @Test
    void shouldSurviveARollingRestartByAddress() throws IOException {
        start(3, " --failover-profile patient");
        frontEnd.stop(Harness.LIMIT);
        worker.stop(Harness.LIMIT);
        final Supplier<Service> relay =
                () -> service(BerthRelay.class, worker, "berth.restart=exit");
        final Supplier<Service> standby =
                () -> service(Standby.class, frontEnd, "berth.restart=exit");
        final Map<Supplier<Service>, Service> units =
                new HashMap<>(Map.of(relay, relay.get(), standby, standby.get()));
        units.get(standby).awaitLog(JOINS, 1);
        awaitEcho();
        final Service first = units.get(relay);

        final CompletableFuture<Output> restart =
                CompletableFuture.supplyAsync(
                        () -> BERTH.run("cluster rolling-restart --ingress", cluster.ingress()));
        Eventually.await(
                Harness.LIMIT,
                () -> "the restart",
                () -> {
                    units.replaceAll((unit, last) -> last.process().isAlive() ? last : unit.get());
                    return restart.isDone();
                });

        assertLacks(restart.join().exits(0).text(), "left out");
        first.awaitExit(0);
        Eventually.await(
                Harness.LIMIT,
                () -> read(units.get(standby).log()),
                () ->
                        read(units.get(standby).log())
                                .matches("(?s).*" + JOINS + "(?!.*process of its own).*"));
        awaitEcho();
    }

    private void start(final int nodes, final String options) throws IOException {
        Program.require("node");
        berth = BERTH.with("--dir", directory.resolve("cluster"));
        berth.ok(
                "cluster start --workers 1 --event-members 0 --warm-up 0s" + options,
                "--nodes",
                nodes,
                "--http",
                new FreePorts().next());
        cluster = LocalCluster.open(directory.resolve("cluster"));
        worker = cluster.worker(0);
        frontEnd = cluster.frontEnds().processes().get(0);
        url = cluster.frontEnds().url(0);
        berth.ok(
                "functions create echo --code",
                Files.writeString(
                        directory.resolve("echo.mjs"),
                        "export const handler = async event => event;"));
    }

    /** Leaves only the node running, so that the test can start the other two as services. */
    private void startAsHost() throws IOException {
        start(1, "");
        frontEnd.stop(Harness.LIMIT);
        worker.stop(Harness.LIMIT);
    }

    private String restart(final String options) {
        berth.ok("cluster stop");
        return berth.ok("cluster start" + options);
    }

    private static Path settings(final LocalProcess role) {
        return role.directory().resolve(role.name().replace("-0", ".properties"));
    }

    private Service service(final Class<?> main, final LocalProcess role, final String lines) {
        try {
            final Path home =
                    Files.createDirectory(directory.resolve("service-" + services.size()));
            final String text =
                    "%s\nberth.relay.socket=%s\n%s\n"
                            .formatted(
                                    read(settings(role)), directory.resolve("relay.socket"), lines);
            final Path log = home.resolve(role.name() + ".log");
            final Process process =
                    Program.java(
                                    "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                                    main.getName(),
                                    Files.writeString(home.resolve("settings"), text))
                            .in(role.directory())
                            .start(log);
            services.add(new Service(process, log));
            return services.get(services.size() - 1);
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private Path authority() throws IOException {
        return Files.writeString(
                directory.resolve("ca.crt"), PemFile.format(MasterKey.generate().authority()));
    }

    private Path handlerJar() throws IOException {
        final Path source =
                Files.writeString(
                        directory.resolve("Echo.java"),
                        """
                import io.berth.worker.function.*;
                public final class Echo implements FunctionHandler {
                    public byte[] handle(byte[] payload, InvocationContext context) { return payload; }
                }
                """);
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-cp", Program.CLASS_PATH, source.toString()));
        return new Zip()
                .add("Echo.class", directory.resolve("Echo.class"))
                .writeTo(directory.resolve("echo.jar"));
    }

    private ProcessIdentity awaitOneProcess() {
        eventually(
                "one process",
                () -> worker.isRunning() && worker.identity().equals(frontEnd.identity()));
        awaitEcho();
        return worker.identity().orElseThrow();
    }

    private void awaitEcho() {
        eventually("a result", () -> outcome(Http.invoke(url, "echo", "7")).equals("200 7"));
    }

    private void awaitReady() {
        eventually("readiness", () -> outcome(Http.get(url + "/ready")).startsWith("200"));
    }

    private boolean isListening() {
        return outcome(Http.get(url + "/live")).startsWith("200");
    }

    private static String outcome(final Http request) {
        try {
            final HttpResponse<String> response = request.send();
            return response.statusCode() + " " + response.body().strip();
        } catch (final UncheckedIOException ex) {
            return ex.toString();
        }
    }

    /** Asks as a proxy would, which must not notice the action. */
    private void assertAlwaysReady(final Runnable action) {
        final AtomicBoolean isDone = new AtomicBoolean();
        final CompletableFuture<Set<String>> outcomes =
                CompletableFuture.supplyAsync(
                        () -> {
                            final Set<String> seen = new TreeSet<>();
                            Eventually.await(
                                    Harness.LIMIT.multipliedBy(5),
                                    () -> "the action",
                                    () -> {
                                        seen.add(outcome(Http.get(url + "/ready")));
                                        return isDone.get();
                                    });
                            return seen;
                        });
        try {
            action.run();
        } finally {
            isDone.set(true);
        }
        assertEquals(Set.of("200 ready"), outcomes.join());
    }
}
