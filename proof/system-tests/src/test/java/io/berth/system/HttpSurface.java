package io.berth.system;

import io.berth.client.FunctionSettings;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.SnapshotTool;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.KeyFiles;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.transport.FreePorts;
import io.berth.wire.KeyFile;
import io.berth.wire.NodeProof;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Starts a small cluster of the version on the class path, and asks its HTTP servers. Header names
 * are spelled out here because they are part of what a release fixes.
 */
final class HttpSurface implements AutoCloseable {
    /** The answer of a server that lacks the route. */
    static final String NO_ROUTE = "no such route";

    /** Separates a request from its answer in {@code routes.txt}. */
    static final String ARROW = " -> ";

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** How the front end, the control ports and the metrics servers say that. */
    private static final List<String> NO_ROUTE_TEXTS =
            List.of("is not supported by Berth", "does not know this request", "here are /metrics");

    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();

    private final LocalCluster cluster;

    private String workerControl;

    /** Some responses depend on whether the cluster has an event store. */
    HttpSurface(final boolean hasEventStore) {
        final FreePorts ports = new FreePorts();

        cluster =
                LocalCluster.create(
                        new LocalClusterContext()
                                .nodes(1)
                                .workers(1)
                                .frontEnds(1)
                                .eventMembers(hasEventStore ? 1 : 0)
                                .nodeProperty("berth.http.address", "127.0.0.1:" + ports.next())
                                .workerProperty("berth.http.address", "127.0.0.1:" + ports.next()));
    }

    /**
     * Starts the cluster, makes one call and takes a snapshot. Some metrics appear only with
     * traffic or a reservation, and a backup needs a snapshot.
     */
    void start() throws IOException, InterruptedException {

        new ClusterStarter(cluster, line -> {}).start();
        cluster.awaitEventStore(LIMIT);

        try (AdminSession operator = AdminSession.connect(cluster.handle())) {
            operator.createFunction(
                    FunctionSettings.defaults("default", "hello")
                            .with(function -> function.reservedConcurrency = 5));
            final String endpoint = operator.listWorkers().get(0).endpoint();
            workerControl = "127.0.0.1:" + (Integer.parseInt(endpoint.split(":")[1]) + 1);
        }
        send(
                request("front-end", "/2015-03-31/functions/hello/invocations")
                        .POST(HttpRequest.BodyPublishers.ofString("1000")));
        new SnapshotTool(cluster).take(LIMIT, line -> {});
    }

    /**
     * Sends a request without a body, in which every placeholder names something that does not
     * exist.
     *
     * @param route the server, method and path, such as {@code front-end GET /url/{tenant}}. A
     *     fourth word is the operation of a JSON API.
     * @return the status and any error type of Lambda's, or {@link #NO_ROUTE}.
     */
    String answerTo(final String route) throws IOException, InterruptedException {
        final String[] words = route.split(" ");
        final String path = words[2].replaceAll("\\{\\w+}", "absent");
        final HttpRequest.Builder request =
                request(words[0], path).method(words[1], HttpRequest.BodyPublishers.noBody());
        if (words.length > 3) {
            request.header("X-Amz-Target", words[3]);
        }
        if (List.of("node-control", "events-control").contains(words[0])) {
            request.header("Berth-Key", "none");
        } else if ("worker-control".equals(words[0])) {
            signAsNode(request, path);
        }

        final HttpResponse<String> answer = send(request);
        final String reason =
                answer.body()
                        + URLDecoder.decode(header(answer, "Berth-Reason"), StandardCharsets.UTF_8);
        if (answer.statusCode() >= 400 && NO_ROUTE_TEXTS.stream().anyMatch(reason::contains)) {
            return NO_ROUTE;
        }
        return (answer.statusCode() + " " + header(answer, "X-Amzn-ErrorType")).strip();
    }

    /** Returns lines such as {@code worker berth_worker_running gauge}. */
    SortedSet<String> metrics() throws IOException, InterruptedException {
        final SortedSet<String> lines = new TreeSet<>();
        final List<String> servers = new ArrayList<>(List.of("node", "worker", "front-end"));
        cluster.eventStore().ifPresent(endpoints -> servers.add("events"));
        for (final String server : servers) {
            send(request(server, "/metrics"))
                    .body()
                    .lines()
                    .filter(line -> line.startsWith("# TYPE "))
                    .forEach(line -> lines.add(line.replace("# TYPE", server)));
        }
        return lines;
    }

    private void signAsNode(final HttpRequest.Builder request, final String path)
            throws IOException, InterruptedException {
        final KeyFile.Entry key =
                KeyFile.load(KeyFiles.nodesFile(cluster.directory().resolve("keys")))
                        .newest(cluster.worker(0).name());
        final String challenge = header(send(request("worker-control", path)), "Berth-Challenge");
        request.header("Berth-Challenge", challenge)
                .header("Berth-Key-Id", Long.toString(key.keyId()))
                .header("Berth-Proof", NodeProof.of(key.key(), challenge, path, new byte[0]));
    }

    private HttpRequest.Builder request(final String server, final String path) {
        final String address =
                switch (server) {
                    case "front-end" -> cluster.frontEnds().processes().get(0).httpAddress();
                    case "node" -> cluster.node(0).httpAddress();
                    case "worker" -> cluster.worker(0).httpAddress();
                    case "node-control" -> cluster.ingress().substring("0=".length());
                    case "worker-control" -> workerControl;
                    case "events" -> cluster.eventMembers().get(0).httpAddress();
                    case "events-control" ->
                            cluster.eventStore().orElseThrow().substring("0=".length());
                    default -> throw new IllegalArgumentException("no server is called " + server);
                };
        return HttpRequest.newBuilder(URI.create("http://" + address + path)).timeout(LIMIT);
    }

    private HttpResponse<String> send(final HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String header(final HttpResponse<?> answer, final String name) {
        return answer.headers().firstValue(name).orElse("");
    }

    @Override
    public void close() {
        cluster.close();
    }
}
