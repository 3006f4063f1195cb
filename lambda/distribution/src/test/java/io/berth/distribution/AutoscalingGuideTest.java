package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the query and the commands of docs/lambda/operate/autoscaling.md, and {@code berth leave} in
 * each of its forms.
 */
@Tag("long")
@Timeout(600)
class AutoscalingGuideTest {
    private static final Path GUIDE = Path.of("../../docs/lambda/operate/autoscaling.md");
    private static final String SETTINGS =
            "export BERTH_WARM_UP_CALLS=0 BERTH_FAILOVER_PROFILE=patient; ";

    /** Room for eight sandboxes. */
    private static final String MEMORY = " --memory 1024";

    @TempDir private Path directory;
    private final String guide = Files.readString(GUIDE);
    private final String query = find(guide, "(?<=```promql\n).*");
    private TestHost server;
    private TestHost machine;

    AutoscalingGuideTest() throws IOException {}

    /** A spike comes at 5 minutes, a peak from 10 to 20 minutes, and a new leader at 22 minutes. */
    @Test
    void shouldIgnoreASpikeRiseSoonAndFallLate() throws IOException {
        Program.require("promtool");
        final StringBuilder rules =
                new StringBuilder(
                        """
                tests:
                  - interval: 15s
                    input_series:
                      - {series: 'berth_fleet_workers_needed{cell="prod", instance="a"}', values: 2x19 30 2x18 5x39 2x7 stale}
                      - {series: 'berth_fleet_workers_needed{cell="prod", instance="b"}', values: _x90 2x60}
                      - {series: 'berth_fleet_workers_needed{cell="test", instance="c"}', values: 9x150}
                    promql_expr_test:
                """);
        Map.of(9, 2, 11, 5, 30, 5, 32, 2)
                .forEach(
                        (minute, workers) ->
                                rules.append(
                                        "      - {expr: '%s', eval_time: %sm, exp_samples: [{labels: '{}', value: %s}]}\n"
                                                .formatted(query, minute, workers)));

        Program.of("promtool test rules", Files.writeString(directory.resolve("rules.yml"), rules))
                .mergingStreams()
                .run()
                .ok();
    }

    @Test
    void shouldFollowAScheduledPeakAndLetHostsLeave() throws IOException {
        Program.requireAll("prometheus", "jq", "pgrep");
        try (TestHost first = new TestHost(directory, "022");
                TestHost second = new TestHost(directory, "077")) {
            server = first;
            machine = second;
            TestHost.connect(List.of(server, machine));
            List.of(server, machine).parallelStream().forEach(TestHost::install);
            server.run(SETTINGS + "berth init --hosts 10.0.0.1" + MEMORY);
            installAutoscaler();

            followPeak();
            refuseOtherHosts();
            leaveDuringCalls();
            leaveWithTheCertificatesOfAFrontEnd();
            leaveAfterTheHostHasGone();
        }
    }

    /** The machines are files, and the query's minutes become seconds. */
    private void installAutoscaler() throws IOException {
        Files.writeString(
                server.home().resolve("autoscale"), find(guide, "(?s)set -eu\n.*?\nfi\n"));
        Files.writeString(
                server.home().resolve("settings"),
                """
                export PROMETHEUS=http://127.0.0.1:9090 FIXED=1 MOST=5 PATH=$PWD/bin:$PATH
                export QUERY='%s'
                """
                        .formatted(query.replace("2m:15s", "2s:1s").replace("10m:15s", "3s:1s")));
        server.run(
                """
                mkdir bin; touch machines
                echo 'cat machines' >bin/list-machines
                echo 'echo 10.0.0.2 >>machines; echo "created with $(cat)"' >bin/create-machine
                echo ': >machines; echo "deleted $1"' >bin/delete-machine
                chmod +x bin/*
                echo "scrape_configs: [{job_name: berth-node, scrape_interval: 1s, static_configs: [{targets: ['10.0.0.1:20111'], labels: {cell: prod}}]}]" >prometheus.yml
                prometheus --config.file=prometheus.yml --storage.tsdb.path=series --web.listen-address=127.0.0.1:9090 >/run/berth-prometheus.log 2>&1 &
                """);
    }

    /** Waits until the query has this result, and returns what one run of the script prints. */
    private String autoscaleAt(final int workers) {
        server.await(
                ". ./settings; promtool query instant $PROMETHEUS \"$QUERY\"",
                "=> " + workers + " @");
        return server.run(". ./settings; sh autoscale");
    }

    /** Creates the guide's schedule, and makes it due now. */
    private void step(final String name) {
        server.run(Installation.step(guide, "berth schedules create " + name));
        server.run(
                "berth schedules update %s --expression 'at(2020-01-01T00:00:00)'".formatted(name));
    }

    private void followPeak() {
        server.run("berth functions create cart --memory 128");
        assertEquals("", autoscaleAt(1));

        step("open");
        machine.run(SETTINGS + find(autoscaleAt(2), "(?<=created with ).*") + MEMORY);
        server.await("berth functions describe cart --json", "\"provisionedAvailable\" : 12");
        assertEquals("", autoscaleAt(2));

        step("close");
        assertFinds(autoscaleAt(1), "Revoked the key worker-10.0.0.2", "deleted 10.0.0.2");
        assertFinds(server.run("berth keys list"), "worker-10.0.0.2 .* withdrawn");
        assertFinds(server.run("berth leave 10.0.0.2 --json"), "\"revoked\" : \\[ ]");
        assertFinds(machine.run("berth leave"), "Stopped berth-worker", "has left");
    }

    private void refuseOtherHosts() {
        assertFinds(server.run(1, "berth leave 10.0.0.1"), "has one of the cluster's nodes");
        assertFinds(server.run(1, "berth leave"), "has one of the cluster's nodes");
        assertFinds(server.run(1, "berth leave 10.0.0.9"), "has joined from 10.0.0.9");
        assertFinds(server.run("berth workers list"), "worker-10.0.0.1 .*ACTIVE");
    }

    /** Lets the machine join as the only worker for the function {@code far}. */
    private void join(final String roles) {
        final String token = find(server.run("berth token create --role node"), "berth-token-\\S+");
        machine.run(SETTINGS + "berth join --labels far --roles %s %s".formatted(roles, token));
    }

    /** A synthetic function runs for as many microseconds as its payload says. */
    private void startCall(final String name, final int seconds) {
        server.run(
                "(berth invoke far %s000000 && echo succeeded || echo failed) >%s 2>&1 &"
                        .formatted(seconds, name));
    }

    private void awaitCalls(final int count) {
        server.await(
                scrape("10.0.0.1:20111"),
                "berth_function_in_flight\\{function=\"far\".*} " + count + ".0");
    }

    private static String scrape(final String address) {
        return "curl -s -H \"Authorization: Bearer $(cat /etc/berth/metrics.token)\" --cacert /etc/berth/ca.crt --connect-to ::%s https://berth.invalid/metrics"
                .formatted(address);
    }

    private void leaveDuringCalls() {
        join("worker,front-end");
        server.run("berth functions create far --label far --timeout 10m");
        machine.run("ls /var/lib/berth/front-end/cluster-certificates/*");
        startCall("endless", 500);
        awaitCalls(1);
        server.run(1, "curl -s 10.0.0.1:20111/metrics 10.0.0.2:20210/metrics | grep tenant=");
        assertFinds(
                server.run("curl -s -H 'Authorization: Bearer any' 10.0.0.2:20210/metrics"),
                "a scrape with a token requires TLS");
        server.await(scrape("10.0.0.2:20210"), "berth_metrics_withheld 0");
        assertEquals("600 berth\n", machine.run("stat -c '%a %U' /etc/berth/metrics.token"));
        startCall("brief", 8);
        awaitCalls(2);

        assertFinds(
                machine.run("berth leave --deadline 10s"),
                "stopped the calls of 1 busy",
                "Revoked the key front-end-10.0.0.2",
                "Revoked the key worker-10.0.0.2");

        server.await("tail -qn 1 brief endless", "succeeded\nfailed");
        assertEquals(
                "0\n", server.run("berth keys list | grep 10.0.0.2 | grep -vc withdrawn || true"));
        assertEquals(
                "",
                machine.run(
                        "pgrep -u berth java || true; find /var/lib/berth -name '*.key' -o -name cluster-certificates"));
        assertFinds(machine.run("berth leave"), "has left or never joined");
    }

    /** The machine keeps serving with its certificate, as a thief could. */
    private void leaveWithTheCertificatesOfAFrontEnd() {
        join("worker,front-end");
        server.run(
                """
                cat >visit.py <<'END'
                import os, ssl
                trust = ssl.create_default_context()
                def handler(event, context):
                    return [one.hex() for one in trust.get_ca_certs(True) if b"Berth" in one]
                END
                berth functions create visit --code visit.py --provisioned 1
                """);
        final String visit = "curl -sS -m 10 --cacert /etc/berth/ca.crt https://%s:9000/live";
        server.run(visit.formatted("10.0.0.2"));
        server.await("berth invoke visit {}", authority());

        assertFinds(
                server.run("berth leave 10.0.0.2"),
                "Revoked the key front-end-10.0.0.2",
                "The CA is replaced");

        server.run(60, visit.formatted("10.0.0.2"));
        server.run(visit.formatted("10.0.0.1"));
        server.await("berth invoke visit {}", authority());
        assertFinds(server.run("berth leave 10.0.0.2 --json"), "\"replacedCertificates\" : false");
        machine.run("berth leave");
    }

    /** Returns the cluster's CA in hexadecimal. */
    private String authority() {
        return server.run(
                "grep -v '^-\\|^berth' /etc/berth/ca.crt | base64 -d | od -An -v -tx1 | tr -d ' \\n'");
    }

    private void leaveAfterTheHostHasGone() throws IOException {
        join("worker");
        startCall("lost", 500);
        awaitCalls(1);
        machine.close();

        assertFinds(
                server.run("berth leave 10.0.0.2 --json"),
                "\"revoked\" : \\[ \"worker-10.0.0.2\" ]",
                "\"stoppedSandboxes\" : 0");
    }
}
