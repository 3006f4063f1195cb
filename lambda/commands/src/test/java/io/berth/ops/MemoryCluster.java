package io.berth.ops;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.berth.aws.Arn;
import io.berth.catalog.Catalog;
import io.berth.client.AdminClient;
import io.berth.client.AdminException;
import io.berth.client.ClusterHandle;
import io.berth.client.MemoryBalancer;
import io.berth.code.CodeClient;
import io.berth.code.StoredDocument;
import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.control.EventStoreAddress;
import io.berth.control.Fields;
import io.berth.control.RouteTable;
import io.berth.events.wire.Cbor;
import io.berth.events.wire.Operation;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.control.CodeDetails;
import io.berth.front.control.ControlPlane;
import io.berth.front.control.ImageImports;
import io.berth.front.directory.FunctionDirectory;
import io.berth.front.events.EventApi;
import io.berth.front.host.Hosts;
import io.berth.front.http.HttpLimits;
import io.berth.front.http.Routes;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.page.DetailsRoute;
import io.berth.functions.LambdaCatalog;
import io.berth.image.Registries;
import io.berth.image.RegistrySettings;
import io.berth.json.Json;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.ConnectOptions;
import io.berth.packaging.SourceTree;
import io.berth.requests.RuntimeInventory;
import io.berth.testing.Http;
import io.berth.testing.HttpServers;
import io.berth.testing.Program;
import io.berth.wire.AccessList;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import picocli.CommandLine;

/**
 * Lambda's API and the command line on the two state machines, with files in memory. A step is a
 * command to the balancer, or a request to the event store.
 */
final class MemoryCluster implements AutoCloseable {
    static final String TENANT = "default";
    static final String FUNCTIONS = "/2015-03-31/functions/";

    final MemoryEvents events = new MemoryEvents();
    final Map<String, byte[]> files = new ConcurrentHashMap<>();
    final Catalog catalog;

    /** Runs before and after each step, which fails if this throws an {@link AdminException}. */
    volatile Runnable step = () -> {};

    volatile boolean hasEventStore = true;
    volatile boolean isEventStoreDown;
    volatile RuntimeInventory runtimes = RuntimeInventory.UNKNOWN;

    final MemoryBalancer balancer;
    final ImageImports imports;

    /** The nodes refuse every file while this is set. */
    volatile boolean isFull;

    final AtomicInteger refusedFiles = new AtomicInteger();

    private final HttpServer node = HttpServers.bind(new InetSocketAddress("127.0.0.1", 0));
    private final String ingress = "0=127.0.0.1:" + node.getAddress().getPort();
    private final io.berth.front.http.HttpServer frontEnd;

    private final int port;

    /** An exit code or HTTP status, with the output. */
    record Result(int status, String out, String err) {
        boolean isOk() {
            return status == 0 || status / 100 == 2;
        }

        Result ok() {
            assertTrue(isOk(), this::toString);
            return this;
        }

        JsonNode json() {
            return Json.objectOf(out.getBytes(UTF_8));
        }
    }

    MemoryCluster(final int featureLevel) throws IOException {
        this(featureLevel, RegistrySettings.NONE);
    }

    MemoryCluster(final int featureLevel, final RegistrySettings registries) throws IOException {
        balancer = new MemoryBalancer(featureLevel);
        HttpServers.serve(node, nodeRoutes());
        node.start();
        catalog = session().catalog(warning -> {});
        imports = new ImageImports(catalog, new Registries(registries), line -> {});
        final Routes routes = new Routes();
        final EventApi ofEvents =
                new EventApi(LambdaCatalog.of(catalog).events.store, catalog::has);
        new ControlPlane(catalog, new FunctionDirectory(catalog, LeaderWatch.OFF), line -> {})
                .addTo(routes, ofEvents, imports);
        new DetailsRoute(catalog, Hosts.LOCAL, new CodeDetails(catalog)).addTo(routes);
        ofEvents.addTo(routes);
        frontEnd =
                new io.berth.front.http.HttpServer(
                        routes,
                        new LoopbackAuthenticator(),
                        new HttpLimits(10, 64 << 20, TimeUnit.MINUTES.toNanos(5)),
                        System.err::println);
        port = frontEnd.listen(new InetSocketAddress("127.0.0.1", 0));
    }

    private AdminSession session() {
        return new AdminSession(
                balancer.connect(() -> step.run()), ClusterHandle.of(ingress), Duration.ZERO) {
            /** Like a front end's, this session serves several threads. */
            @Override
            public synchronized <T> T ask(final Function<AdminClient, T> request) {
                return super.ask(request);
            }
        };
    }

    private RouteTable nodeRoutes() {
        final RouteTable table =
                new RouteTable(() -> AccessList.OPEN, () -> true, Exception::toString);
        final BiConsumer<String, ControlRoute> add =
                (path, route) -> table.add(path, RouteTable.Login.NONE, route);
        final Fields self =
                new Fields().with("node", 0).with("ingress", ingress).with("members", "0");
        add.accept(CodeClient.NODES, request -> request.answer(self));
        add.accept(
                EventStoreAddress.PATH,
                request -> {
                    if (!hasEventStore) {
                        throw new ControlException(
                                ControlException.NOT_FOUND, "it knows of no event store");
                    }
                    request.answer(self);
                });
        add.accept(
                CodeClient.OFFER,
                request ->
                        request.answer(
                                new Fields()
                                        .with(
                                                "upload",
                                                files.containsKey(request.parameter("digest"))
                                                        ? 0
                                                        : 1)));
        add.accept(
                CodeClient.PIECE,
                request -> {
                    if (isFull) {
                        refusedFiles.incrementAndGet();
                        throw new ControlException(ControlException.FULL, "its store is full");
                    }
                    files.put(request.parameter("digest"), request.body());
                    request.answer(new Fields().with("stored", 1));
                });
        add.accept(
                CodeClient.GET,
                request ->
                        request.answer(
                                files.getOrDefault(request.parameter("digest"), new byte[1])));
        add.accept(CodeClient.HOLD, this::hold);
        add.accept(RuntimeInventory.PATH, request -> request.answerJson(runtimes));
        add.accept("/tenant", request -> request.answerJson(Map.of()));
        for (final Operation operation : Operation.values()) {
            add.accept(operation.path(), request -> serve(operation, request));
        }
        return table;
    }

    private void hold(final ControlRequest request) throws IOException {
        if (!files.keySet()
                .containsAll(
                        StoredDocument.archivesAnywhereIn(
                                files.get(request.parameter("digest"))))) {
            throw new ControlException(ControlException.NOT_FOUND, "it lacks parts of the image");
        }
        request.answer(new Fields().with("stored", 1));
    }

    private void serve(final Operation operation, final ControlRequest request) throws IOException {
        if (isEventStoreDown) {
            throw new ControlException(ControlException.BUSY, "it knows of no leader");
        }
        try {
            step.run();
            final Object response = events.serve(operation, request);
            step.run();
            request.answer(Cbor.write(response));
        } catch (final AdminException failure) {
            throw new ControlException(ControlException.REFUSED, failure.getMessage());
        }
    }

    /** Runs a command, whose first words are separated by spaces. */
    Result berth(final String words, final Object... more) {
        final String[] args = Program.line(words, more).toArray(String[]::new);
        final ConnectOptions connection =
                new ConnectOptions(Map.of("BERTH_INGRESS", ingress), Path.of("absent")) {
                    @Override
                    public AdminSession connect() {
                        return session();
                    }
                };
        final CommandLine.IFactory objects =
                new CommandLine.IFactory() {
                    @Override
                    public <K> K create(final Class<K> type) throws Exception {
                        return type == ConnectOptions.class
                                ? type.cast(connection)
                                : CommandLine.defaultFactory().create(type);
                    }
                };
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final int status =
                BerthCommand.commandLine(
                                new PrintStream(out, true, UTF_8),
                                new PrintStream(err, true, UTF_8),
                                args,
                                objects)
                        .execute(args);
        assertFalse(err.toString(UTF_8).contains("please report"), err::toString);
        return new Result(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    /**
     * Sends a request whose JSON has single quotes. A relative path begins with a function's name.
     */
    Result api(final String method, final String path, final String json) {
        final String url =
                "http://127.0.0.1:" + port + (path.startsWith("/") ? "" : FUNCTIONS) + path;
        final HttpResponse<String> response =
                Http.request(method, url, json.replace('\'', '"')).send();
        assertFalse(response.body().contains("internal error"), response::body);
        return new Result(response.statusCode(), response.body(), "");
    }

    Result shown(final String function) {
        return api("GET", function + "/configuration", "");
    }

    Result create(final String function, final Path code, final String fields) throws IOException {
        final Path zip = Files.createTempFile(code.getParent(), "code", ".zip");
        new SourceTree(code).pack(zip);
        return api(
                "POST",
                "",
                "{'FunctionName':'%s','Role':'arn:aws:iam::000000000000:role/r','Runtime':'python3.11','Handler':'app.handler','Code':{'ZipFile':'%s'}%s}"
                        .formatted(
                                function,
                                Base64.getEncoder().encodeToString(Files.readAllBytes(zip)),
                                fields));
    }

    /**
     * Deploys the application shop, which no worker could start. Each argument has the properties
     * of one function, in YAML.
     */
    Result deploy(final Path code, final String... functions) throws IOException {
        final StringBuilder template =
                new StringBuilder("Transform: AWS::Serverless-2016-10-31\nResources:\n");
        for (int i = 0; i < functions.length; i++) {
            template.append(
                    "  F%s: {Type: 'AWS::Serverless::Function', Properties: {Runtime: python3.11, Handler: app.handler, CodeUri: code, %s}}\n"
                            .formatted(i, functions[i]));
        }
        return berth(
                "deploy --name shop --no-start-check",
                Files.writeString(code.resolveSibling("template.yaml"), template));
    }

    static Path writeCode(final Path directory) throws IOException {
        final Path code = Files.createDirectories(directory.resolve("code"));
        Files.writeString(code.resolve("app.py"), "def handler(event, context):\n    return 1\n");
        return code;
    }

    static void assertSays(final int status, final String text, final Result result) {
        assertEquals(status, result.status(), result::toString);
        assertHas(result.out() + result.err(), text);
    }

    static String arnOf(final String queue) {
        return queue.isEmpty() ? "" : Arn.of("sqs", Arn.DEFAULT_REGION, queue);
    }

    @Override
    public void close() {
        imports.close();
        frontEnd.close();
        node.stop(0);
    }
}
