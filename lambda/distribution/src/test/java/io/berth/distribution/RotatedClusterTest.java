package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.authority.MasterKey;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces the CA and the master key of three installed hosts under traffic, and kills the command
 * at each step.
 */
@Tag("long")
@Timeout(1_200)
class RotatedClusterTest {
    private static final String NODE_LOG = "/var/log/berth-node.log";
    private static final String OPERATOR =
            "berth keys list --json | jq -r '.keys[] | select(.name == \"%s\") | .state'";

    @TempDir private Path directory;
    private InstalledHosts cluster;
    private TestHost first;
    private TestHost operator;

    @AfterEach
    void closeHosts() {
        CloseHelper.close(cluster);
    }

    @Test
    void shouldFailNoCallAndLockOutACopyOfADisk() throws IOException {
        Program.require("jq");
        cluster = new InstalledHosts(directory, 3);
        first = cluster.server(1);
        operator = cluster.operator();
        cluster.create("");
        cluster.deployWithSecret("before");
        cluster.server(2)
                .run(
                        "mkdir stolen; cp /etc/berth/master.key /etc/berth/ca.crt /var/lib/berth/*/*.key .config/berth/key stolen; tar cf stolen.tar stolen");
        Files.copy(
                cluster.server(2).home().resolve("stolen.tar"),
                operator.home().resolve("stolen.tar"));
        operator.run("tar xf stolen.tar; berth functions list --key stolen/node.key");
        operator.run(
                "berth keys add guest $(berth keys make guest.key) --role operator --expires 30s; berth functions list --key guest.key");
        operator.run(
                "printf 'aws_access_key_id=a\\naws_secret_access_key=b' >login; berth brokers add jobs --sqs http://127.0.0.1:9 --secrets login");
        operator.run("berth token create --role node");
        cluster.startTraffic("stolen/ca.crt");

        replaceTheAuthority();
        replaceTheDataKey();

        assertEquals(List.of(), cluster.endTraffic());
        operator.await(
                "berth events list --json | jq -c '[.. | .waiting?, .running?, .failed? | numbers] | add // 0'",
                "^0");
        operator.run("berth functions set marked-function --env COLD=1");
        assertFinds(cluster.call(2), "before");
        assertEquals("withdrawn", operator.run(OPERATOR.formatted("guest")).strip());
        assertFalse(operator.run("berth token list").contains("node"));
        assertCopyIsWorthless();
        operator.run("berth join $(berth token create --role operator)");
        assertEquals(
                "1",
                operator.run("grep -c = .config/berth/cells").strip(),
                "the cluster keeps its name");
    }

    private void replaceTheAuthority() {
        killAt("rotate-ca", NODE_LOG, "CA_ANNOUNCED");
        assertFinds(
                first.run(1, "berth cluster rotate-master-key"),
                "first repeat 'berth cluster rotate-ca'");
        killAt("rotate-ca", NODE_LOG, "CA_SWITCHED");
        killAt("rotate-ca", "out", "have new certificates");
        killAt("rotate-ca", NODE_LOG, "has a new key");
        killAt("rotate-ca", "/var/log/berth-worker.log", "has a new key");
        killAt("rotate-ca", "out", "Your key in");
        killAt("rotate-ca", NODE_LOG, "phase STEADY");
        assertFinds(first.run("berth cluster rotate-ca"), "Continuing", "The CA is replaced");
        final String authority = first.run("cat /etc/berth/ca.crt");
        assertNotEquals(operator.run("cat stolen/ca.crt"), authority);
        assertEquals(authority, cluster.server(3).run("cat /etc/berth/ca.crt"));
        assertEquals(
                authority,
                operator.run(
                        "berth functions list >/dev/null; cat .config/berth/ca/10.0.0.3-20110.crt"));
    }

    private void replaceTheDataKey() {
        killAt("rotate-master-key", NODE_LOG, "KEY_ADDED");
        killAt("rotate-master-key", NODE_LOG, "KEY_IN_USE");
        cluster.server(3).run("kill -STOP $(pgrep -P $(cat /run/berth-node.pid))");
        assertFinds(
                first.run(1, "berth cluster rotate-master-key --wait 1s"),
                "the node at 10.0.0.3:20110 is behind");
        cluster.server(3).run("kill -CONT $(pgrep -P $(cat /run/berth-node.pid))");
        assertFinds(
                operator.run("berth cluster rotate-master-key"),
                "encrypted again: 2",
                "The master key is replaced");
        killAt("rotate-master-key", "out", "All nodes encrypt");
        killAt("rotate-master-key", "out", "encrypted again");
        assertFalse(operator.run("berth cluster rotate-master-key").contains("warning"));
    }

    private void killAt(final String command, final String file, final String text) {
        first.run(
                """
                : >out; berth cluster %s >out 2>&1 & pid=$!
                until grep -q '%s' %s; do kill -0 $pid || { cat out; exit 1; }; sleep 0.02; done
                kill -KILL $pid || true
                """
                        .formatted(command, text, file));
    }

    private void assertCopyIsWorthless() throws IOException {
        for (final String key : List.of("node.key", "worker.key", "front-end.key", "key")) {
            assertFinds(
                    operator.run(1, "berth functions list --key stolen/" + key),
                    "was revoked|does not know this key");
        }
        operator.run("printf after | berth secrets set marked; berth cluster backup --to backup");
        final MasterKey stolen = MasterKey.parse(operator.run("cat stolen/master.key"));
        final MasterKey current = MasterKey.parse(first.run("cat /etc/berth/master.key"));
        final String sealed =
                first.run(
                        "cd /var/lib/berth/node/code; cat $(ls -t $(grep -l ^berth-sealed *) | head -n 1)");
        assertEquals("after", current.open("secret marked default", sealed));
        assertThrows(IOException.class, () -> stolen.open("secret marked default", sealed));
        assertFinds(
                operator.run("berth cluster backup --verify backup"),
                "master key with the ID .*" + current.id());
    }
}
