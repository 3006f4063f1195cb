package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the backups of three installed hosts to SeaweedFS, destroys the hosts, and restores the
 * cluster on three others.
 */
@Tag("long")
@Timeout(1_200)
class RestoredClusterTest {
    private static final String LOGIN =
            "printf 'aws_access_key_id = berth\\naws_secret_access_key = %s\\n' >login; ";
    private static final String BUCKET =
            "s3://backups/berth --endpoint http://10.0.0.7:8333 --secrets login";
    private static final String NAME = "\\d{8}T\\d{6}Z-\\w{8}";

    @TempDir private Path directory;
    private InstalledHosts cluster;
    private TestHost operator;

    @AfterEach
    void closeHosts() {
        CloseHelper.close(cluster);
    }

    @Test
    void shouldBringEverythingBackWithOneCommandOnEachHost() throws IOException {
        Program.requireAll("weed", "nft", "umoci", "busybox", "jq");
        cluster = new InstalledHosts(directory, 6);
        operator = cluster.operator();
        startStore();
        cluster.create("--domain apps.example.com");
        cluster.deployWithSecret("kept");
        operator.copy("small-image.sh");
        operator.run("sh small-image.sh; berth functions create boxed --image image.tar");
        final String masterKey = cluster.server(1).run("cat /etc/berth/master.key");
        Files.writeString(cluster.server(4).home().resolve("master.key"), masterKey);
        Files.writeString(operator.home().resolve("master.key"), masterKey);

        surviveBadStores();
        operator.run("berth events pause --all");
        operator.run(
                "berth keys add ann --role operator $(berth keys make ann.key | grep -o 'berth-public-[^ ]*' | head -1)");
        for (int event = 0; event < 5; event++) {
            cluster.send(
                    1,
                    "marked-function",
                    "-H 'X-Amz-Invocation-Type: Event' -d '\"waiting-" + event + "\"'");
        }
        final String name = find(operator.run("berth backups take"), NAME);
        assertEquals(
                2,
                Integer.parseInt(
                        operator.run("berth backups list --master-key master.key | grep -c Z-")
                                .strip()));
        for (final int number : List.of(1, 2, 3)) {
            cluster.server(number).close();
        }

        askForRevokedKeys();
        refuseDamage(name);
        cluster.create(
                List.of(4, 5, 6),
                LOGIN.formatted("secret"),
                "--from " + BUCKET + " --master-key master.key --revoke-keys ann");

        assertEquals("\"kept\"", cluster.call(5).strip());
        assertEquals("\"from an image\"", cluster.send(6, "boxed", "-d {}").strip());
        assertFinds(operator.run(1, "berth keys list --key ann.key"), "revoked");
        operator.await("berth cluster status --json | jq .eventStore.paused", "^true");
        assertFalse(operator.run("berth logs marked-function").contains("waiting-"));
        operator.run("berth events resume --all");
        operator.await(
                "berth logs marked-function | grep -o 'waiting-.' | sort -u | wc -l", "(?m)^5$");
        assertEquals(
                "",
                operator.run(
                        "berth keys list --json | jq -r '.keys[] | select(.state != \"withdrawn\") | .name' | grep '10.0.0.[123]' || true"));
        assertFinds(
                operator.run(
                        "berth backups status; berth cluster status; cat .config/berth/domains"),
                "PAUSED",
                "apps.example.com");
        assertFalse(operator.run("berth workers list").contains("DEAD"));
        assertEquals("3", operator.run("berth audit | grep -c forget-worker").strip());
        assertFalse(operator.run("berth backups take").contains("PAUSED"));
        assertFinds(
                cluster.server(4)
                        .run(
                                "berth backups verify; berth init --from "
                                        + BUCKET
                                        + " --master-key master.key"),
                "is intact",
                "keeps what it has restored");
        cluster.server(4).await("ls /var/lib/berth/node | grep -c restoring", "^0");
    }

    private void startStore() {
        operator.run(
                """
                mkdir data
                echo '{"identities": [{"name": "a", "credentials": [{"accessKey": "berth", "secretKey": "secret"}], "actions": ["Admin"]}]}' >s3.json
                weed server -ip=10.0.0.7 -dir=data -master.volumeSizeLimitMB=64 -volume.max=50 -master.telemetry=false -s3 -s3.config=s3.json >/run/berth-store.log 2>&1 &
                echo $! >store.pid
                """);
        operator.await(
                request("-X PUT", "") + "; " + request("-X PUT -d x -w %{http_code}", "/ready"),
                "200$");
    }

    private static String request(final String options, final String path) {
        return "curl -s --aws-sigv4 aws:amz:us-east-1:s3 -u berth:secret -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' %s 'http://10.0.0.7:8333/backups%s'"
                .formatted(options, path);
    }

    private void surviveBadStores() throws IOException {
        cluster.startTraffic("$AWS_CA_BUNDLE");
        for (final int number : List.of(1, 2, 3)) {
            cluster.server(number)
                    .run("mkdir /var/small; mount -t tmpfs -o size=64k,mode=777 small /var/small");
        }
        assertFinds(operator.run(1, "berth backups enable /var/small"), "No space left");
        assertFinds(
                operator.run(1, LOGIN.formatted("wrong") + "berth backups enable " + BUCKET),
                "nothing was changed.*HTTP 403");
        operator.run(LOGIN.formatted("secret") + "berth backups enable " + BUCKET + " --keep 2");
        operator.run(
                "nft 'add table ip t; add chain ip t in { type filter hook input priority 0; }; add rule ip t in tcp dport 8333 reject with tcp reset'");
        assertFinds(operator.run(1, "berth backups take"), "cannot be reached");
        assertFinds(
                operator.run("nft delete table ip t; berth backups enable " + BUCKET),
                "2 are kept");
        assertEquals(List.of(), cluster.endTraffic());
        assertFinds(
                operator.run("curl -s http://10.0.0.2:20111/metrics"),
                "berth_remote_backup_timestamp_seconds \\d\\.\\d+E9",
                "berth_remote_backup_interval_seconds 21600");
        final List<Long> sent =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(
                                number ->
                                        cluster.server(number)
                                                .run(
                                                        "grep -oP '\\d+(?= new bytes)' /var/log/berth-node.log || true"))
                        .flatMap(String::lines)
                        .map(Long::valueOf)
                        .sorted()
                        .toList();
        final long imageBytes = Files.size(operator.home().resolve("image.tar"));
        assertTrue(
                sent.size() == 2 && sent.get(1) - sent.get(0) > imageBytes / 2,
                sent + " with an image of " + imageBytes);
    }

    private void askForRevokedKeys() {
        assertFinds(
                cluster.server(4)
                        .run(
                                2,
                                LOGIN.formatted("secret")
                                        + "berth init --hosts 10.0.0.4,10.0.0.5,10.0.0.6 --master-key master.key --from "
                                        + BUCKET),
                "which keys were revoked.*--revoke-keys");
    }

    private void refuseDamage(final String name) {
        final String verify = "berth backups verify --master-key master.key --from " + BUCKET;
        assertFinds(operator.run(verify), name + " is intact");
        final String listing = operator.run(request("", "?list-type=2&prefix=berth%2Fpieces"));
        final String piece =
                find(listing, "pieces/\\w+/\\w+(?=</Key>(?:(?!<Key>).)*<Size>\\d{6,}</Size>)");
        operator.run(
                request("-o intact", "/berth/" + piece)
                        + "; head -c 1000 intact >cut; "
                        + request("-T cut", "/berth/" + piece));
        assertFinds(operator.run(1, verify), name + " is damaged, because " + piece);
        assertFinds(
                cluster.server(4)
                        .run(
                                1,
                                LOGIN.formatted("secret")
                                        + "berth init --hosts 10.0.0.4,10.0.0.5,10.0.0.6 --master-key master.key --revoke-keys none --from "
                                        + BUCKET),
                name + " is damaged, because " + piece);
        operator.run(request("-T intact", "/berth/" + piece));
    }
}
