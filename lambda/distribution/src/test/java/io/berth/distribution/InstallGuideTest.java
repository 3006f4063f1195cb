package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.concurrent.Await;
import io.berth.testing.Program;
import io.berth.testing.TestImages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/operate/manual-setup.md on hosts that have installed the Debian
 * package.
 */
@Tag("long")
@Timeout(900)
class InstallGuideTest {

    private static final String CURL = "curl -sS -m 60 -w ' %{http_code}' ";
    private static final String PATIENTLY = " --connect-timeout 60s";
    private static final String PUBLIC_KEY = "berth-public-\\S+";
    private static final String WORKER_DOCTOR =
            "berth doctor --config /etc/berth/worker.properties";

    /** Lists what another user can read or change. Closed directories hide their content. */
    private static final String OPEN_FILES =
            """
            find /etc/berth /var/lib/berth /dev/shm /tmp /var/tmp -type d ! -perm /o=rwx -prune \
            -o ! -type l ! -perm -1000 '(' -perm -o=w -o ! -type d -perm -o=r ')' -printf '%m %p\\n'
            find /usr/share/berth -perm -o=w
            """;

    /** Settings that hold no secrets, and the copy of a library that RocksDB unpacks. */
    private static final String PUBLIC_FILE =
            "644 /etc/berth/.*\\.properties|6[46]4 /tmp/librocksdbjni.*\\.so";

    @TempDir private Path directory;
    private String guide;
    private List<TestHost> hosts;
    private TestHost operator;
    private String accessKey;

    @Test
    void shouldRunFunctionsAsTheServiceUserAndCountThemAcrossTheDeathOfTheLeader()
            throws IOException {
        Program.requireAll("node", "umoci", "busybox");
        try (TestHost first = new TestHost(directory, "000");
                TestHost second = new TestHost(directory, "000");
                TestHost third = new TestHost(directory, "077")) {
            hosts = List.of(first, second, third);
            operator = first;
            TestHost.connect(hosts);
            hosts.parallelStream().forEach(TestHost::install);
            guide = operator.run("cat /usr/share/doc/berth/docs/operate/manual-setup.md");
            startNodes();
            startWorker(second);
            startFrontEnd(third);
            second.await(CURL + "10.0.0.2:20210/ready", " 200$");
            assertEquals("berth\n", second.run("stat -c %U /proc/$(cat /run/berth-worker.pid)"));
            deploy();
            deployAndCallAnImage(second);

            callAndSendEvent();
            operator.run("berth cluster backup --to backup");
            killLeader();
            callAndSendEvent();

            operator.await(
                    step("berth usage"),
                    "(?s)hello +\\S+ +2 .*Products +\\S+ +2 .*receipt +\\S+ +2 ");
            for (final TestHost host : hosts) {
                assertEquals(
                        List.of(),
                        host.run(OPEN_FILES)
                                .lines()
                                .filter(line -> !line.matches(PUBLIC_FILE))
                                .toList());
            }
        }
    }

    @Test
    void shouldRepairARunningWorkerWhenThePackageIsUpgraded() throws IOException {
        try (TestHost host = new TestHost(directory, "077")) {
            final String ready = CURL + "127.0.0.1:20210/ready";
            host.install();
            host.run("berth worker join w --nodes 127.0.0.1");
            // A worker that root has run leaves the directory like this.
            host.run("chown root /var/lib/berth/worker");
            host.start("worker");
            host.await(ready, "cannot write to /var/lib/berth/worker/sandboxes-w");
            assertFinds(host.run(1, WORKER_DOCTOR), "fail +sandbox files .*berth worker repair");

            assertFinds(host.install(), "/var/lib/berth/worker now belongs to the user berth");

            host.await("cat /run/berth-worker.log", "the host fault has cleared");
            assertFinds(host.run(ready), "it is not registered");
        }
    }

    private void startNodes() {
        final String key = find(operator.run(step("berth keys make")), PUBLIC_KEY);
        operator.run("umask 077; " + step("echo 'prod"));
        hosts.parallelStream()
                .forEach(host -> host.run(step("berth node init").replaceFirst(PUBLIC_KEY, key)));
        assertFinds(hosts.get(2).run(step("berth doctor")), "ran as the user berth");
        // A node must close a directory that was created by hand.
        operator.run("chmod 755 /var/lib/berth/node /var/lib/berth/events");
        hosts.forEach(host -> host.start("node"));
        awaitReady(hosts, 20_111);
        hosts.forEach(host -> host.start("events"));
        awaitReady(hosts, 20_151);
    }

    private void startWorker(final TestHost host) {
        authorise(host.run(step("berth worker join")));
        assertFinds(
                host.run(step(WORKER_DOCTOR)),
                "ok +isolation +bubblewrap",
                "ok +usage file",
                "ran as the user berth");
        host.start("worker");
    }

    private void startFrontEnd(final TestHost host) {
        authorise(host.run(step("berth front-end init")));
        accessKey = find(host.run(step("berth front-end add-key")), "(export .*\n)+");
        host.run(step("echo 'berth.front.domain"));
        host.start("front-end");
        awaitReady(List.of(host), 9_000);
    }

    private void authorise(final String instructions) {
        operator.run(find(instructions, "berth keys add .*") + PATIENTLY);
    }

    private void deploy() {
        operator.run("umask 077; " + step("echo 'def handler"));
        operator.run(step("berth functions create") + PATIENTLY);
        operator.run(step("berth deploy") + PATIENTLY);
    }

    private void deployAndCallAnImage(final TestHost worker) throws IOException {
        final Path layout =
                TestImages.python(
                        directory.resolve("image"),
                        Map.of(
                                "app.py",
                                "import os\ndef handler(event, context): return os.getcwd()"),
                        "app.handler");
        Program.of("tar -cf", operator.home().resolve("image.tar"), ".").in(layout).ok();
        operator.run("berth functions create image --image image.tar" + PATIENTLY);
        operator.run("rm image.tar");
        assertEquals("\"/var/task\" 200", invoke("image", "RequestResponse"));
        assertEquals(
                "berth\n",
                worker.run("ps -o user= -p $(pgrep -f '^/usr/bin/python3 .*image_client')"));
    }

    private void callAndSendEvent() {
        assertEquals(
                "[\"tea\",\"coffee\"]",
                operator.run(step("curl").replace("10.0.0.5", "10.0.0.3") + " -sS"));
        assertEquals("\"hello\" 200", invoke("hello", "RequestResponse"));
        assertEquals(" 202", invoke("shop-receipt", "Event"));
    }

    private String invoke(final String function, final String type) {
        return operator.run(
                accessKey
                        + CURL
                        + "--aws-sigv4 aws:amz:us-east-1:lambda -u $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
                        + " -d {} -H X-Amz-Invocation-Type:"
                        + type
                        + " $AWS_ENDPOINT_URL/2015-03-31/functions/"
                        + function
                        + "/invocations");
    }

    private void killLeader() {
        final List<TestHost> survivors = new ArrayList<>(hosts);
        survivors.remove(awaitLeader(hosts)).run("kill -KILL $(cat /run/berth-node.pid)");
        awaitLeader(survivors);
    }

    private int awaitLeader(final List<TestHost> candidates) {
        return Await.find(
                        Installation.LIMIT,
                        () ->
                                IntStream.range(0, candidates.size())
                                        .filter(i -> isLeader(candidates.get(i)))
                                        .findFirst(),
                        () -> false)
                .orElseThrow();
    }

    private boolean isLeader(final TestHost host) {
        return host.run(CURL + address(host) + ":20111/metrics").contains("\nberth_node_leader 1");
    }

    private void awaitReady(final List<TestHost> some, final int port) {
        some.forEach(host -> host.await(CURL + address(host) + ':' + port + "/ready", " 200$"));
    }

    private String address(final TestHost host) {
        return "10.0.0." + (hosts.indexOf(host) + 1);
    }

    private String step(final String start) {
        return Installation.step(guide, start);
    }
}
