package io.berth.system.lambda;

import static io.berth.system.TestCluster.parse;
import static io.berth.system.TestCluster.read;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.FunctionSettings;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Creates functions that follow a script and record their events, and mappings to them. */
final class Sources {
    static final String TENANT = "default";
    static final String MAPPINGS = "/2015-03-31/event-source-mappings";

    private final TestCluster cluster;
    private final Consumer<FunctionSettings.Draft> code;

    /** The cluster needs an event store. The functions' jar goes into {@code home}. */
    Sources(final TestCluster cluster, final Path home) {
        this.cluster = cluster;
        code = FunctionJar.asCode(home.resolve("scripted.jar"), ScriptedHandler.class);
    }

    /** Creates a function; see {@link ScriptedHandler}. */
    void create(final String name, final String... script) throws IOException {
        Files.write(file(name, "script"), List.of(script));
        Files.writeString(file(name, "events"), "");
        cluster.newOperator()
                .createFunction(
                        FunctionSettings.defaults(TENANT, name)
                                .with(code)
                                .with(s -> s.timeoutNs = TimeUnit.MINUTES.toNanos(2)));
    }

    Path file(final String function, final String ending) {
        return cluster.worker(0).directory().resolve(function + '.' + ending);
    }

    List<JsonNode> events(final String function) {
        final String text = read(file(function, "events"));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(TestCluster::parse)
                .toList();
    }

    List<JsonNode> awaitEvents(final String function, final int count) {
        cluster.await(
                Harness.LIMIT,
                () ->
                        count
                                + " events of "
                                + function
                                + ", "
                                + cluster.store().sources().mappings(TENANT),
                () -> events(function).size() >= count);
        return events(function);
    }

    /** Creates a mapping, and returns its path. */
    String map(final String json) {
        final HttpResponse<String> created = cluster.send("POST", MAPPINGS, json);
        assertEquals(202, created.statusCode(), created.body());
        return MAPPINGS + '/' + parse(created.body()).get("UUID").asText();
    }

    /** Waits until the response to GetEventSourceMapping contains a text. */
    void awaitState(final String mapping, final String text) {
        cluster.await(
                Harness.LIMIT,
                () -> text + " in " + cluster.send("GET", mapping, "").body(),
                () -> cluster.send("GET", mapping, "").body().contains(text));
    }
}
