package io.berth.system.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.FunctionSettings;
import io.berth.events.EventClient;
import io.berth.json.Json;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.events.StoreMembers;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.system.Said;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A cluster with an event store, whose functions follow a script and record their events. */
final class SourceCluster implements AutoCloseable {
    static final String TENANT = "default";
    static final String MAPPINGS = "/2015-03-31/event-source-mappings";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final LambdaCluster cell =
            new LambdaCluster(
                    new LocalClusterContext().nodes(1).workers(1).frontEnds(1).eventMembers(1));
    final EventClient store = new EventClient(cell.cluster().handle(), Harness.LIMIT);

    private final String code =
            FunctionJar.write(
                    cell.cluster().directory().resolve("scripted.jar"), ScriptedHandler.class);

    /** Creates a function; see {@link ScriptedHandler}. */
    void create(final String name, final String... script) throws IOException {
        Files.write(file(name, "script"), List.of(script));
        Files.writeString(file(name, "events"), "");
        cell.newOperator()
                .createFunction(
                        FunctionSettings.defaults(TENANT, name)
                                .with(
                                        settings -> {
                                            settings.kind = SandboxKind.HANDLER;
                                            settings.code = code;
                                            settings.timeoutNs = TimeUnit.MINUTES.toNanos(2);
                                        }));
    }

    Path file(final String function, final String ending) {
        return cell.cluster().worker(0).directory().resolve(function + '.' + ending);
    }

    List<JsonNode> events(final String function) {
        try {
            final String text = Files.readString(file(function, "events"));
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .map(SourceCluster::parse)
                    .toList();
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    List<JsonNode> awaitEvents(final String function, final int count) {
        cell.await(
                Harness.LIMIT,
                () -> count + " events of " + function + ", " + store.sources().mappings(TENANT),
                () -> events(function).size() >= count);
        return events(function);
    }

    static JsonNode parse(final String json) {
        try {
            return Json.MAPPER.readTree(json);
        } catch (final IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    /** Sends a request, whose JSON has single quotes. */
    HttpResponse<String> send(final String method, final String path, final String json) {
        return HTTP.sendAsync(
                        HttpRequest.newBuilder(URI.create(cell.url(0) + path))
                                .method(
                                        method,
                                        HttpRequest.BodyPublishers.ofString(
                                                json.replace('\'', '"')))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    /** Creates a mapping, and returns its path. */
    String map(final String json) {
        final HttpResponse<String> created = send("POST", MAPPINGS, json);
        assertEquals(202, created.statusCode(), created.body());
        return MAPPINGS + '/' + parse(created.body()).get("UUID").asText();
    }

    /** Waits until the response to GetEventSourceMapping contains a text. */
    void awaitState(final String mapping, final String text) {
        cell.await(
                Harness.LIMIT,
                () -> text + " in " + send("GET", mapping, "").body(),
                () -> send("GET", mapping, "").body().contains(text));
    }

    String berth(final String words, final Object... more) {
        final Said said =
                Said.run(
                        words,
                        Stream.concat(
                                        Stream.of(more),
                                        Stream.of("--dir", cell.cluster().directory()))
                                .toArray());
        assertEquals(0, said.code(), said::toString);
        return said.out();
    }

    void restartMember() {
        final StoreMembers members = new StoreMembers(cell);
        members.kill(members.all());
        members.startAll();
    }

    @Override
    public void close() {
        cell.close();
    }
}
