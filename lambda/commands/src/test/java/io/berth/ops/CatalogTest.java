package io.berth.ops;

import static io.berth.ops.MemoryCluster.TENANT;
import static io.berth.ops.MemoryCluster.arnOf;
import static io.berth.ops.MemoryCluster.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.ChangeRejected;
import io.berth.catalog.StoredFunction;
import io.berth.client.AdminException;
import io.berth.events.InvokeConfig;
import io.berth.events.Schedule;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.Manifests;
import io.berth.placement.state.FeatureLevel;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CatalogTest {
    private static final FunctionName NAME = new FunctionName(TENANT, "f");
    private static final String QUEUE_PROPERTY =
            "DeadLetterQueue: {Type: SQS, TargetArn: '" + arnOf("q") + "'}";
    @AutoClose private MemoryCluster cluster;
    private Path code;

    @BeforeEach
    void start(@TempDir final Path directory) throws IOException {
        code = MemoryCluster.writeCode(directory);
        cluster = new MemoryCluster(FeatureLevel.NEWEST);
    }

    @Test
    void shouldKeepTheReleasedDefaultsOfEachWayIn() throws IOException {
        cluster.create("api", code, "").ok();
        cluster.berth("functions create flags --code", code).ok();
        cluster.deploy(code, "FunctionName: template").ok();
        assertEquals(
                List.of(3, 30, 3),
                Stream.of("api", "flags", "template")
                        .map(name -> shown(name, "Timeout").asInt())
                        .toList());
    }

    /** Other bytes would replace the sandboxes and publish a version after an upgrade. */
    @Test
    void shouldKeepTheOrderOfATemplatesFieldsInTheManifest() throws IOException {
        cluster.deploy(code, "FunctionName: f, Description: d, " + QUEUE_PROPERTY).ok();
        assertEquals(
                Map.of(
                        "lambda",
                        "{'Description':'d','DeadLetterConfig':{'TargetArn':'%s'},'Runtime':'python3.11'}"
                                .formatted(arnOf("q"))
                                .replace('\'', '"')),
                Manifests.of(cluster.catalog, cluster.catalog.find(NAME).settings()).attributes());
    }

    @Test
    void shouldRestoreTheDeadLetterQueueInARollback() {
        cluster.berth("functions create f --dead-letter-queue", arnOf("first"), "--code", code)
                .ok();
        cluster.api("PUT", "f/configuration", "{'DeadLetterConfig':{}}").ok();
        assertTrue(shown("f", "DeadLetterConfig").isMissingNode());
        assertEquals("", cluster.events.fail(Target.of(TENANT, "f")).queue());
        assertTrue(
                cluster.berth("functions rollback f")
                        .ok()
                        .out()
                        .contains("changed: dead-letter queue"));
        assertEquals("first", cluster.events.fail(Target.of(TENANT, "f")).queue());
    }

    @Test
    void shouldKeepAChangeThatAnotherMakesDuringAnUpdate() {
        cluster.berth("functions create f").ok();
        atStep(1, () -> cluster.api("PUT", "f/configuration", "{'Timeout':7}").ok());
        cluster.berth("functions set f --memory 256 --per-sandbox 4").ok();
        assertEquals(
                List.of(7, 256, 4),
                List.of(
                        shown("f", "Timeout").asInt(),
                        shown("f", "MemorySize").asInt(),
                        cluster.catalog.find(NAME).perSandbox()));
    }

    @Test
    void shouldNotRollBackAChangeThatItHasNotSeen() {
        cluster.berth("functions create f").ok();
        cluster.berth("functions set f --memory 256").ok();
        atStep(1, () -> cluster.berth("functions set f --memory 512").ok());
        assertSays(1, "at the same time", cluster.berth("functions rollback f"));
        assertEquals(512, shown("f", "MemorySize").asInt());
    }

    @Test
    void shouldChangeLimitsAndAliasesWithoutTheCodeStore() throws IOException {
        cluster.create("f", code, ",'Tags':{'a':'b'}").ok();
        final Map<String, byte[]> files = Map.copyOf(cluster.files);
        cluster.files.clear();
        cluster.berth("functions set f --memory 256").ok();
        cluster.berth("functions publish f --alias live").ok();
        cluster.files.putAll(files);
        assertEquals("b", cluster.api("GET", "f", "").json().at("/Tags/a").asText());
    }

    @ParameterizedTest
    @ValueSource(strings = {"$LATEST", "1", "live"})
    void shouldProvisionOnlyWhatIsNamedAndKeepItsSandboxes(final String qualifier)
            throws IOException {
        cluster.deploy(code, "FunctionName: f, AutoPublishAlias: live").ok();
        final int revision = cluster.catalog.find(NAME).version();

        LambdaCatalog.of(cluster.catalog)
                .provision(cluster.catalog.read(NAME.withQualifier(qualifier)), 3);

        assertEquals(Map.of(qualifier, 3), provisioned());
        assertEquals(revision, cluster.catalog.find(NAME).version());
    }

    @Test
    void shouldNotProvisionAFunctionThatHasChangedSinceItWasRead() throws IOException {
        cluster.deploy(code, "FunctionName: f").ok();
        final StoredFunction stale = cluster.catalog.read(NAME);
        LambdaCatalog.of(cluster.catalog).provision(cluster.catalog.read(NAME), 1);

        assertThrows(
                ChangeRejected.class, () -> LambdaCatalog.of(cluster.catalog).provision(stale, 3));
        assertEquals(Map.of("$LATEST", 1), provisioned());
    }

    @ParameterizedTest
    @CsvSource({"f:live, true, 7", "f:live, false, 2", "f, true, 2"})
    void shouldLeaveProvisionedConcurrencyToAnEnabledScheduleInADeployment(
            final String target, final boolean enabled, final int expected) throws IOException {
        final String properties =
                "FunctionName: f, AutoPublishAlias: live, ProvisionedConcurrencyConfig: {ProvisionedConcurrentExecutions: 2}";
        cluster.deploy(code, properties).ok();
        LambdaCatalog.of(cluster.catalog)
                .provision(cluster.catalog.read(NAME.withQualifier("live")), 7);
        final Schedule step =
                new Schedule(
                        "default",
                        "peak",
                        Target.of(TENANT, target),
                        "rate(1 day)",
                        "UTC",
                        0,
                        0,
                        enabled,
                        "",
                        false,
                        "token",
                        "");
        cluster.events.apply(new Command.PutSchedule(step.provisioning(7), true, 0, 1));

        cluster.deploy(code, properties + ", Timeout: 9").ok();

        assertEquals(Map.of("live", expected), provisioned());
        assertEquals(2, cluster.catalog.read(NAME).versions().find("live").route().version());
    }

    private Map<String, Integer> provisioned() {
        return cluster.catalog.read(NAME).versions().qualifiers().stream()
                .filter(one -> one.provisioned() > 0)
                .collect(Collectors.toMap(Qualifier::name, Qualifier::provisioned));
    }

    @Test
    void shouldUndoAnAliasWhoseProvisioningIsRejected() {
        cluster.berth("functions create f").ok();
        cluster.berth("functions publish f").ok();
        atStep(2, () -> cluster.berth("functions set f --reserved 1").ok());
        assertSays(1, "would exceed", cluster.berth("functions alias f live 1 --provisioned 5"));
        assertEquals(404, cluster.shown("f:live").status());
    }

    @Test
    void shouldReportOneErrorAsAStatusOrAsAnExitCode() {
        cluster.berth("functions create f --code", code).ok();
        cluster.berth("functions publish f --alias live").ok();
        assertSays(409, "[live]", cluster.api("DELETE", "f:1", ""));
        assertSays(1, "elsewhere: live", cluster.berth("functions delete f:1"));
        assertSays(
                400,
                "only SQS",
                cluster.api("PUT", "f/configuration", "{'DeadLetterConfig':{'TargetArn':'x'}}"));
        assertSays(2, "only SQS", cluster.berth("functions set f --dead-letter-queue x"));
    }

    @Test
    void shouldDeleteEventSettingsWithTheirAliasOrFunction() {
        cluster.berth("functions create f").ok();
        cluster.berth("functions publish f --alias live").ok();
        cluster.berth("events config f --retries 0").ok();
        cluster.berth("events config f:live --retries 1").ok();
        cluster.api("DELETE", "f/aliases/live", "").ok();
        assertEquals(
                List.of(Target.of(TENANT, "f")),
                LambdaCatalog.of(cluster.catalog).events.store.configs(TENANT, "f").stream()
                        .map(InvokeConfig::target)
                        .toList());
        cluster.berth("functions delete f").ok();
        assertEquals(
                List.of(), LambdaCatalog.of(cluster.catalog).events.store.configs(TENANT, "f"));
    }

    @Test
    void shouldRestoreTheReleaseWhenADeploymentFailsHalfWay() throws IOException {
        cluster.deploy(code, "FunctionName: f", "FunctionName: g").ok();
        assertSays(
                1,
                "release 1 was restored",
                cluster.deploy(
                        code,
                        "FunctionName: f, MemorySize: 256",
                        "FunctionName: g, ReservedConcurrentExecutions: 5000"));
        assertEquals(128, shown("f", "MemorySize").asInt());
    }

    @Test
    void shouldNotLetATemplateTakeOverAnotherFunction() throws IOException {
        cluster.berth("functions create f").ok();
        assertSays(
                1,
                "is not part of application shop",
                cluster.deploy(code, "FunctionName: g", "FunctionName: f"));
        assertEquals(404, cluster.shown("g").status());
    }

    @Test
    void shouldKeepThreeVersionsOfAnApplicationAndThoseOfOthers() throws IOException {
        cluster.deploy(code, "FunctionName: f").ok();
        cluster.berth("functions publish f").ok();
        for (int seconds = 3; seconds < 8; seconds++) {
            cluster.deploy(code, "FunctionName: f, AutoPublishAlias: live, Timeout: " + seconds)
                    .ok();
        }
        assertEquals(
                List.of("$LATEST", "1", "3", "4", "5"),
                cluster.catalog.read(NAME).versions().versions().stream()
                        .map(Qualifier::name)
                        .toList());
    }

    @Test
    void shouldReportAQueueThatTheEventStoreHasNoRoomFor() throws IOException {
        cluster.events.isFull = true;
        assertSays(1, "quota", cluster.deploy(code, "FunctionName: f, " + QUEUE_PROPERTY));
        assertTrue(
                cluster.create("f", code, ",'DeadLetterConfig':{'TargetArn':'" + arnOf("q") + "'}")
                        .ok()
                        .json()
                        .get("StateReason")
                        .asText()
                        .contains("send it again"));
        cluster.events.isFull = false;
        cluster.berth("functions set f --dead-letter-queue", arnOf("q")).ok();
        assertEquals("q", cluster.events.fail(Target.of(TENANT, "f")).queue());
    }

    @Test
    void shouldDropAQueueOfAnEarlierReleaseAfterAnInterruptedRollback() {
        cluster.berth("functions create f --code", code).ok();
        cluster.berth("functions set f --dead-letter-queue", arnOf("q")).ok();
        LambdaCatalog.of(cluster.catalog).events.store.setDeadLetter(TENANT, "f", arnOf("q"));
        atStep(
                4,
                () -> {
                    throw new AdminException("the process is dead");
                });
        assertSays(1, "dead", cluster.berth("functions rollback f"));
        cluster.events.follow(
                Target.of(TENANT, "f"), LambdaCatalog.of(cluster.catalog).deadLetterQueue(NAME));
        assertEquals("", cluster.events.fail(Target.of(TENANT, "f")).queue());
    }

    private void atStep(final int number, final Runnable other) {
        final AtomicInteger steps = new AtomicInteger();
        cluster.step =
                () -> {
                    if (steps.incrementAndGet() == number) {
                        other.run();
                    }
                };
    }

    private JsonNode shown(final String function, final String field) {
        return cluster.shown(function).ok().json().path(field);
    }
}
