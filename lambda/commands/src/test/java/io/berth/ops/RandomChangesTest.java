package io.berth.ops;

import static io.berth.ops.MemoryCluster.TENANT;
import static io.berth.ops.MemoryCluster.arnOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.TenantDocuments;
import io.berth.client.AdminException;
import io.berth.client.FunctionSettings;
import io.berth.events.Target;
import io.berth.functions.LambdaCatalog;
import io.berth.manifest.Manifest;
import io.berth.ops.MemoryCluster.Result;
import io.berth.placement.state.FeatureLevel;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes one function through all three ways in, with crashes between the steps. {@code
 * -Dberth.catalog.seeds=N} runs more seeds.
 */
class RandomChangesTest {
    private static final FunctionName NAME = new FunctionName(TENANT, "f");
    private static final Target LATEST = Target.of(TENANT, "f");
    private static final String EVENT_CONFIG = "/2019-09-25/functions/f/event-invoke-config";

    private enum Action {
        API_CREATE,
        API_SET,
        FLAGS_CREATE,
        FLAGS_SET,
        TEMPLATE,
        API_PUBLISH,
        API_RETRIES,
        API_DELETE,
        FLAGS_PUBLISH,
        FLAGS_ROLLBACK,
        FLAGS_ROLLBACK_TO,
        FLAGS_RETRIES,
        FLAGS_DELETE,
        TEMPLATE_ROLLBACK;

        boolean defines() {
            return compareTo(TEMPLATE) <= 0;
        }
    }

    private record Values(int memoryMb, String word, String queueArn) {}

    private final Set<Action> succeeded = EnumSet.noneOf(Action.class);
    private final Set<String> crashed = new HashSet<>();
    private final List<String> history = new ArrayList<>();
    private int corrections;
    private Random random;
    private MemoryCluster cluster;
    private Path code;

    @Test
    void shouldShowWhatIsUsed(@TempDir final Path directory) throws IOException {
        code = MemoryCluster.writeCode(directory);
        for (int seed = 1; seed <= Integer.getInteger("berth.catalog.seeds", 4); seed++) {
            random = new Random(seed);
            history.clear();
            try (MemoryCluster started = new MemoryCluster(FeatureLevel.NEWEST)) {
                cluster = started;
                for (int i = 0; i < 50; i++) {
                    change();
                }
            } catch (final AssertionError failure) {
                throw new AssertionError(
                        "seed " + seed + ": " + failure.getMessage() + " after " + history,
                        failure);
            }
        }
        assertEquals(EnumSet.allOf(Action.class), succeeded);
        assertEquals(Set.of("API", "FLAGS", "TEMPLATE"), crashed);
        assertTrue(corrections > 0, "no crash came between the two stores");
    }

    private void change() throws IOException {
        final boolean existed = cluster.catalog.has(NAME);
        final Action action =
                existed
                        ? oneOf(Action.values())
                        : oneOf(
                                Action.API_CREATE,
                                Action.FLAGS_CREATE,
                                Action.TEMPLATE,
                                Action.TEMPLATE);
        final Values before = shown("f");
        final Values wanted =
                new Values(
                        oneOf(128, 256, 512),
                        oneOf("a", "b", "c"),
                        arnOf(oneOf("", "first", "second")));
        final AtomicInteger steps =
                new AtomicInteger(
                        random.nextBoolean()
                                ? Integer.MAX_VALUE
                                : random.nextInt(action.name().startsWith("TEMPLATE") ? 24 : 8));
        history.add(action + " " + wanted + " within " + steps + " steps");
        cluster.step =
                () -> {
                    if (steps.decrementAndGet() < 0) {
                        throw new AdminException("the process is dead");
                    }
                };
        final Result result = run(action, wanted);
        cluster.step = () -> {};
        final boolean hasCrashed = steps.get() < 0;
        if (hasCrashed) {
            crashed.add(action.name().split("_")[0]);
            endLease();
        } else if (result.isOk()) {
            succeeded.add(action);
        }
        if (action.defines()) {
            final Values after = shown("f");
            assertEquals(
                    result.isOk() || hasCrashed && wanted.equals(after) ? wanted : before,
                    after,
                    result::toString);
        }
        final String copied = cluster.events.view.deadLetter(LATEST);
        cluster.events.follow(LATEST, LambdaCatalog.of(cluster.catalog).deadLetterQueue(NAME));
        if (!copied.equals(cluster.events.view.deadLetter(LATEST))) {
            assertTrue(hasCrashed, "the event store would have kept " + copied);
            corrections++;
        }
        for (final Qualifier qualifier : cluster.catalog.read(NAME).versions().qualifiers()) {
            compare(qualifier);
        }
    }

    private Result run(final Action action, final Values values) throws IOException {
        final String fields =
                "'MemorySize':%s,'Environment':{'Variables':{'WORD':'%s'}},'DeadLetterConfig':{'TargetArn':'%s'}"
                        .formatted(values.memoryMb, values.word, values.queueArn);
        final String flags = " f --memory %s --env WORD=%s".formatted(values.memoryMb, values.word);
        final String queueFlag = " --dead-letter-queue=" + values.queueArn;
        final int retries = random.nextInt(3);
        return switch (action) {
            case API_CREATE ->
                    cluster.create("f", code, ",'Publish':" + random.nextBoolean() + ',' + fields);
            case API_SET -> cluster.api("PUT", "f/configuration", '{' + fields + '}');
            case API_PUBLISH -> cluster.api("POST", "f/versions", "{}");
            case API_RETRIES ->
                    cluster.api("PUT", EVENT_CONFIG, "{'MaximumRetryAttempts':" + retries + '}');
            case API_DELETE -> cluster.api("DELETE", oneOf("f", "f:1", "f/aliases/live"), "");
            case FLAGS_CREATE ->
                    cluster.berth(
                            "functions create"
                                    + flags
                                    + (values.queueArn.isEmpty() ? "" : queueFlag),
                            "--code",
                            code);
            case FLAGS_SET -> cluster.berth("functions set" + flags + queueFlag);
            case FLAGS_PUBLISH -> cluster.berth("functions publish f --alias live");
            case FLAGS_ROLLBACK -> cluster.berth("functions rollback", oneOf("f", "f", "f:live"));
            case FLAGS_ROLLBACK_TO -> cluster.berth("functions rollback f --to 1");
            case FLAGS_RETRIES -> cluster.berth("events config f --retries", retries);
            case FLAGS_DELETE -> cluster.berth("functions delete", oneOf("f", "f:live"));
            case TEMPLATE ->
                    cluster.deploy(
                            code,
                            "FunctionName: f, AutoPublishAlias: live, MemorySize: %s, Environment: {Variables: {WORD: %s}}, EventInvokeConfig: {MaximumRetryAttempts: %s}"
                                            .formatted(values.memoryMb, values.word, retries)
                                    + (values.queueArn.isEmpty()
                                            ? ""
                                            : ", DeadLetterQueue: {Type: SQS, TargetArn: '"
                                                    + values.queueArn
                                                    + "'}"));
            case TEMPLATE_ROLLBACK -> cluster.berth("apps rollback shop");
        };
    }

    /** The lease of a deployment ends with its process, which here lives on. */
    private void endLease() throws IOException {
        new TenantDocuments(cluster.catalog.storage)
                .change(
                        TENANT,
                        "applications",
                        section -> {
                            if (section.at("/shop/holder") instanceof final ObjectNode holder) {
                                holder.put("renewedAtMs", 0);
                                return "crash";
                            }
                            return null;
                        });
    }

    /** Reads what is used as a worker does, and by letting an event fail. */
    private void compare(final Qualifier qualifier) throws IOException {
        final FunctionName version =
                NAME.withQualifier(Qualifier.nameOf(qualifier.route().version()));
        final FunctionSettings settings = cluster.catalog.find(version).settings();
        final Manifest manifest = Manifest.parse(cluster.files.get(settings.code()));
        final String name = "f:" + qualifier.name();
        final MemoryEvents.Fate fate = cluster.events.fail(Target.of(TENANT, name));
        final Values used =
                new Values(
                        settings.memoryMb(),
                        manifest.environment().get("WORD"),
                        arnOf(fate.queue()));
        assertTrue(cluster.files.containsKey(manifest.archive()));
        assertEquals(used, shown(name), name);
        assertEquals(
                fate.retries(),
                cluster.api("GET", EVENT_CONFIG + "?Qualifier=" + qualifier.name(), "")
                        .json()
                        .path("MaximumRetryAttempts")
                        .asInt(2),
                name);
        if (random.nextInt(8) == 0) {
            final JsonNode json =
                    cluster.berth("functions describe", version.inCluster(), "--show-env", "--json")
                            .ok()
                            .json();
            assertEquals(
                    used,
                    new Values(
                            json.get("memoryMb").asInt(),
                            json.at("/environment/WORD").asText(),
                            json.get("deadLetterQueue").asText()),
                    name);
        }
    }

    private Values shown(final String name) {
        final JsonNode json = cluster.shown(name).json();
        return new Values(
                json.path("MemorySize").asInt(),
                json.at("/Environment/Variables/WORD").asText(),
                json.at("/DeadLetterConfig/TargetArn").asText());
    }

    @SafeVarargs
    private <T> T oneOf(final T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
