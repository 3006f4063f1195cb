package io.berth.system;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.BerthClient;
import io.berth.client.CellStatus;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationFuture;
import io.berth.client.InvokeClientContext;
import io.berth.client.InvokeOptions;
import io.berth.concurrent.Await;
import io.berth.config.LocalUsers;
import io.berth.events.EventClient;
import io.berth.front.access.AccessKey;
import io.berth.json.Json;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalKeys;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.PropertiesFile;
import io.berth.ops.local.Signal;
import io.berth.ops.local.Supervisor;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.LocalLinks;
import io.berth.schemas.protocol.WorkerState;
import io.berth.testing.Berth;
import io.berth.testing.Eventually;
import io.berth.testing.Http;
import io.berth.testing.KeptLogs;
import io.berth.tls.ClusterTls;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.function.ThrowingConsumer;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.lambda.LambdaBaseClientBuilder;
import software.amazon.awssdk.services.lambda.LambdaClient;

/**
 * A running cluster of real processes, with the clients that tests need. Closing it closes those
 * clients and stops the cluster. Tests that inject no fault get one from {@link SharedCluster}.
 */
public final class TestCluster extends Harness {
    /** The tenant of the synthetic functions that this class creates and calls. */
    public static final String TENANT = "tests";

    /** An access key for front ends that check none. */
    public static final AccessKey ANY_KEY = new AccessKey("test", "default", "test");

    /** With this system property, every test's cluster requires links. */
    private static final String WITH_LINKS = "tests.links";

    private static final Duration QUIET_LIMIT = Duration.ofSeconds(20);

    private BerthClient client;
    private EventClient store;

    /** Uses a cluster that another object stops. */
    TestCluster(final LocalCluster running) {
        super(step -> {}, running);
    }

    /** Like an installed cluster, these do not check the users of their peers. */
    private static LocalClusterContext oneWorker() {
        return new LocalClusterContext().allowedUsers(LocalUsers.ALL).workers(1);
    }

    /** Describes the usual cluster: one node, which holds no elections, and one worker. */
    public static LocalClusterContext oneNode() {
        return oneWorker().nodes(1);
    }

    /** Describes three nodes that keep their leader on a busy host, and one worker. */
    public static LocalClusterContext threeNodes() {
        return productionNodes().failoverProfile("patient");
    }

    /** Describes three nodes with production's timeouts, and one worker. Such a test runs alone. */
    public static LocalClusterContext productionNodes() {
        return oneWorker().nodes(3);
    }

    /** Starts a cluster. If it has front ends, its processes get keys, which are not required. */
    public static TestCluster of(final LocalClusterContext context) {
        return of(context, local -> {});
    }

    /** Starts a cluster after {@code prepare} has changed its files. */
    public static TestCluster of(
            final LocalClusterContext context, final ThrowingConsumer<LocalCluster> prepare) {
        return startOrRetry(context, prepare, false);
    }

    /** Starts a cluster that requires keys. */
    public static TestCluster requiringKeys(final LocalClusterContext context) {
        return requiringKeys(context, local -> {});
    }

    public static TestCluster requiringKeys(
            final LocalClusterContext context, final ThrowingConsumer<LocalCluster> prepare) {
        return startOrRetry(context, prepare, true);
    }

    private static TestCluster startOrRetry(
            final LocalClusterContext context,
            final ThrowingConsumer<LocalCluster> prepare,
            final boolean requiresKeys) {
        try {
            return startOnce(context, prepare, requiresKeys);
        } catch (final RuntimeException ex) {
            if (!context.temporary()) {
                throw ex;
            }
            // The directory for the logs is named after the running class. CI lists this line.
            final Path logs = Path.of(System.getProperty(KeptLogs.DIRECTORY_PROPERTY, "a test"));
            System.out.printf(
                    "RERUN: the cluster of %s did not start: %s%n",
                    logs.getFileName(), ex.toString().replaceAll("\\s+", " "));
            return startOnce(context, prepare, requiresKeys);
        }
    }

    private static TestCluster startOnce(
            final LocalClusterContext context,
            final ThrowingConsumer<LocalCluster> prepare,
            final boolean requiresKeys) {
        final LocalCluster local = LocalCluster.create(context);
        final TestCluster cluster = new TestCluster(local);
        cluster.own(local);
        cluster.own(() -> ClusterTls.use(local.ingress(), TlsSettings.OFF));
        try {
            if (Boolean.getBoolean(WITH_LINKS)) {
                LocalLinks.require(local);
            }
            // A released worker would refuse the setting.
            if (!context.workerMain().equals(ReleasedProcess.class.getName())) {
                assertDoesNotThrow(cluster::allowOtherRuntimes);
            }
            assertDoesNotThrow(() -> prepare.accept(local));
            final ClusterStarter starter = new ClusterStarter(local, line -> {});
            starter.start(
                    operator -> {
                        if (requiresKeys || !local.frontEnds().processes().isEmpty()) {
                            new LocalKeys(local).setUp(operator, requiresKeys);
                        }
                        assertDoesNotThrow(cluster::launchFrontEndsAndWorkers);
                        starter.startEventStore();
                    });
            local.awaitEventStore(LIMIT);
            return cluster;
        } catch (final RuntimeException | Error ex) {
            cluster.close();
            throw ex;
        }
    }

    /** Tests of Lambda's API and of templates name versions that the host may lack. */
    private void allowOtherRuntimes() throws IOException {
        if (!local().frontEnds().processes().isEmpty()) {
            for (final LocalProcess worker : local().workers()) {
                PropertiesFile.update(
                        worker.directory().resolve("worker.properties"),
                        Map.of("berth.worker.other.runtimes", "allow"));
            }
        }
    }

    /**
     * Starts them together. The starter would wait for each front end, in case its port is taken.
     */
    private void launchFrontEndsAndWorkers() throws IOException {
        if (!local().frontEnds().processes().isEmpty()) {
            for (final LocalProcess worker : local().workers()) {
                PropertiesFile.update(
                        worker.directory().resolve("worker.properties"),
                        Map.of("berth.worker.endpoint.url", url(0)));
            }
        }
        local().frontEnds().processes().forEach(local()::start);
        local().startWorkers();
    }

    /** Waits for a condition, in a test that has no instance of this class. */
    public static void eventually(final String what, final BooleanSupplier condition) {
        Eventually.await(LIMIT, () -> what, condition);
    }

    /** Repeats a command, which must succeed, until it prints this text. */
    public static void awaitOutput(final Berth berth, final String command, final String text) {
        Await.until(LIMIT, Duration.ofMillis(200), () -> berth.ok(command).contains(text));
        assertHas(berth.ok(command), text);
    }

    /** Returns the content of a file, without a checked exception for lambdas to handle. */
    public static String read(final Path file) {
        return assertDoesNotThrow(() -> Files.readString(file));
    }

    public static JsonNode parse(final String json) {
        return assertDoesNotThrow(() -> Json.MAPPER.readTree(json), json);
    }

    // ---- processes and addresses

    /** The same as {@link #cluster()}, but reads better after a variable of that name. */
    public LocalCluster local() {
        return cluster();
    }

    public Path directory() {
        return local().directory();
    }

    public String ingress() {
        return local().ingress();
    }

    public LocalProcess node(final int id) {
        return local().node(id);
    }

    public LocalProcess worker(final int index) {
        return local().worker(index);
    }

    public LocalProcess frontEnd(final int index) {
        return local().frontEnds().processes().get(index);
    }

    public String url(final int frontEnd) {
        return local().frontEnds().url(frontEnd);
    }

    public int port(final int frontEnd) {
        return URI.create(url(frontEnd)).getPort();
    }

    // ---- clients

    /** Runs commands with the cluster's directory. */
    public Berth berth() {
        return BERTH.with("--dir", directory());
    }

    /** Runs commands with only the cluster's addresses, as on another host. */
    public Berth berthByAddress() {
        return BERTH.with("--ingress", ingress(), "--connect-timeout", "60s");
    }

    public synchronized BerthClient client() {
        if (client == null) {
            client = own(BerthClient.connect(ingress()));
        }
        return client;
    }

    /** Connects another client, which books sandboxes. The caller closes it. */
    public BerthClient newBookingClient() {
        return BerthClient.connect(
                new InvokeClientContext().ingressEndpoints(ingress()).bookings(true));
    }

    /** Returns a client of the event store that outwaits any fail-over. */
    public synchronized EventClient store() {
        if (store == null) {
            store = new EventClient(local().handle(), LIMIT);
        }
        return store;
    }

    /** Returns AWS's Java SDK for a front end, with its usual timeouts and retries. */
    public LambdaClient sdk(final int frontEnd) {
        return sdk(url(frontEnd), ANY_KEY);
    }

    public LambdaClient sdk(final String url, final AccessKey key) {
        return own(pointed(LambdaClient.builder(), url, key).build());
    }

    /** Makes a client of the Java SDK use this endpoint and key, and look for no others. */
    public static <B extends LambdaBaseClientBuilder<B, ?>> B pointed(
            final B builder, final String url, final AccessKey key) {
        System.setProperty("aws.disableEc2Metadata", "true");
        return builder.endpointOverride(URI.create(url))
                .region(Region.US_EAST_1)
                .defaultsMode(DefaultsMode.LEGACY)
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create(key.id(), key.secret())))
                .overrideConfiguration(
                        settings -> settings.defaultProfileFile(ProfileFile.aggregator().build()));
    }

    /** Sends a request to the first front end. Its JSON has single quotes. */
    public HttpResponse<String> send(final String method, final String path, final String json) {
        return Http.request(method, url(0) + path, json.replace('\'', '"')).send();
    }

    /** Asks through a new operator's session, since an idle one may have expired. */
    public <T> T ask(final Function<AdminSession, T> question) {
        try (AdminSession operator = AdminSession.connect(local().handle(), LIMIT)) {
            return question.apply(operator);
        }
    }

    public CellStatus status() {
        return ask(AdminSession::status);
    }

    // ---- functions

    /** Creates a synthetic function of {@link #TENANT}. */
    public void createFunction(final String name, final Duration timeout) {
        createFunction(name, timeout, FunctionSettings.NONE_RESERVED);
    }

    public void createFunction(final String name, final Duration timeout, final long reserved) {
        final FunctionSettings function =
                synthetic(TENANT, name, timeout, reserved, 10_000).with(s -> s.memoryMb = 128);
        ask(operator -> operator.createFunction(function));
    }

    /** Calls a synthetic function of {@link #TENANT}, which holds its slot for the run time. */
    public InvocationFuture invoke(
            final String name, final Duration runTime, final Duration deadline) {
        return invoke(
                TENANT + "/" + name, runTime, InvokeOptions.defaults().withDeadline(deadline));
    }

    /** Calls a synthetic function, which is given as {@code tenant/name}. */
    public InvocationFuture invoke(
            final String function, final Duration runTime, final InvokeOptions options) {
        final String micros = Long.toString(runTime.toNanos() / 1_000);
        return client().invoke(function, micros.getBytes(UTF_8), options);
    }

    // ---- restarts

    /** Starts the front ends that have exited, on their ports, and waits until they are ready. */
    public void restartFrontEnds() {
        local().frontEnds().start();
        local().frontEnds().awaitReady();
    }

    /** Starts a node again, and waits until it has all that the others have committed so far. */
    public void restartNode(final int id) {
        final long committed = local().committed();
        local().start(node(id));
        awaitSupervised(() -> local().isCaughtUp(id, committed));
    }

    /** Stops all nodes together, and starts them again. Workers and clients reconnect. */
    public void restartNodes(final Signal signal) {
        local().nodes().forEach(node -> node.signal(signal));
        local().nodes().forEach(node -> assertTrue(node.awaitExit(LIMIT), node.name()));
        local().startNodes();
        awaitSupervised(this::doAllLeadOrFollow);
    }

    /** A node whose election stalls exits, and must be started again. */
    private void awaitSupervised(final BooleanSupplier areBack) {
        try (Supervisor supervisor = new Supervisor(local(), line -> {}).start()) {
            await(
                    LIMIT,
                    () ->
                            "the nodes, after restarts "
                                    + local().nodes().stream().map(supervisor::restarts).toList(),
                    areBack);
        }
    }

    // ---- waits and checks

    public void awaitLog(final LocalProcess process, final String text) {
        await(
                "'" + text + "' in the log of " + process.name(),
                () -> read(process.logFile()).contains(text));
    }

    public boolean doAllLeadOrFollow() {
        return local().views().stream()
                .allMatch(view -> view.isLeader() || "FOLLOWER".equals(view.role()));
    }

    /** Waits until another node than this one leads, and returns its ID. */
    public int awaitLeaderOtherThan(final int id) {
        return local().awaitLeader(LIMIT, leader -> leader != id);
    }

    public void awaitActiveWorkers(final int count) {
        final AdminSession operator = newOperator();
        final LongSupplier active =
                () ->
                        operator.listWorkers().stream()
                                .filter(worker -> worker.state() == WorkerState.ACTIVE)
                                .count();
        await(
                LIMIT,
                () -> count + " active workers in " + operator.listWorkers(),
                () -> active.getAsLong() == count);
    }

    /** Waits until no slot is held and no call is queued, but not until a leaked slot expires. */
    public void awaitNothingHeld() {
        awaitNothingHeld(QUIET_LIMIT);
    }

    public void awaitNothingHeld(final Duration limit) {
        newOperator();
        assertTrue(awaitQuiet(limit), () -> "calls are still open: " + status());
    }

    /** Asserts that no slot was granted twice, no node has errors, and all have the same state. */
    public void assertSound() {
        assertEquals(0, local().sumOfWorkers("berth-worker-double-granted"), "slots granted twice");
        for (final NodeView view : local().views()) {
            assertEquals(0, view.internalErrors(), () -> "internal errors on " + view);
        }
        newOperator();
        assertTrue(haveOneState(), () -> "digests differ: " + local().views());
    }

    /** Returns a counter of a process, which must have it. */
    public static long counterOf(final LocalProcess process, final String label) {
        return CounterFile.read(process.aeronDirectory())
                .orElseThrow()
                .labelled(label)
                .orElseThrow();
    }
}
