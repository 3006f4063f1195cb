package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.testing.Eventually;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/operate/public.md on three installed hosts, with Pebble as the ACME server and
 * keepalived for the one address.
 */
@Tag("long")
@Timeout(1_200)
class PublicClusterTest {
    private static final String SITE = "web.default.apps.example.com";
    private static final String FLOATING = "10.0.0.100";

    @TempDir private Path directory;
    private InstalledHosts cluster;
    private TestHost operator;

    @AfterEach
    void closeHosts() {
        CloseHelper.close(cluster);
    }

    @Test
    void shouldServeOneAddressWithCertificatesThatRenewThemselves() throws IOException {
        Program.requireAll("pebble", "pebble-challtestsrv", "keepalived", "openssl");
        cluster = new InstalledHosts(directory, 3);
        operator = cluster.operator();
        startPebble();
        cluster.create("--domain apps.example.com --public");
        shareAddress();
        cluster.deployWithSecret("public");
        operator.run(
                """
                berth routes add web GET / marked-function
                berth domains assign shop.example.org default; berth routes hosts web --add shop.example.org
                """);
        final String enable = "berth certificates enable --server https://10.0.0.4:14000/dir";
        assertFinds(operator.run(1, enable), "name a private CA with --ca");
        assertFinds(operator.run(1, enable + " --ca pebble.crt"), "add --accept-terms");
        operator.run(enable + " --ca pebble.crt --accept-terms --email ops@example.com");

        operator.await(get(SITE, FLOATING), "public");
        operator.await(get("shop.example.org", "10.0.0.2"), "public");
        final Set<String> serials = serials();
        Eventually.await(
                Installation.LIMIT,
                () -> "a renewal of " + serials,
                () -> LockSupport.parkNanos(1_000_000_000),
                () -> Collections.disjoint(serials, serials()));

        operator.run("berth certificates enable");
        assertFinds(operator.run("berth certificates replace"), "replaces and revokes 3 public");
        assertOnlyServedHostsAreCertified();
        assertEquals(
                "308 https://" + SITE + "/a?b=%20",
                operator.run(
                        "curl -s -w '%{http_code} %{redirect_url}' --connect-to ::10.0.0.3: 'http://"
                                + SITE
                                + "/a?b=%20'"));
        assertFinds(
                operator.run("berth access-keys create"),
                "AWS_ENDPOINT_URL=https://apps.example.com\n");
        assertFinds(cluster.call(3), "public");
        assertFinds(operator.run("berth cluster rotate-master-key"), "encrypted again: [6-9]");
        assertFunctionsLackTheCapability();
        surviveTheHostWithTheAddress();
    }

    private void startPebble() {
        operator.run(
                """
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble -addext subjectAltName=IP:10.0.0.4 -keyout pebble.key -out pebble.crt 2>/dev/null
                echo '{"pebble": {"listenAddress": "10.0.0.4:14000", "managementListenAddress": "10.0.0.4:15000", "certificate": "pebble.crt",
                  "privateKey": "pebble.key", "httpPort": 80, "tlsPort": 443, "certificateValidityPeriod": 60}}' >pebble.json
                pebble-challtestsrv -defaultIPv4 %s -defaultIPv6 '' -dns01 127.0.0.1:8053 -management 127.0.0.1:8055 -http01 '' -https01 '' -tlsalpn01 '' >/dev/null 2>&1 &
                PEBBLE_VA_NOSLEEP=1 PEBBLE_AUTHZREUSE=0 pebble -config pebble.json -dnsserver 127.0.0.1:8053 >/run/berth-pebble.log 2>&1 &
                """
                        .formatted(FLOATING));
        operator.await(
                "curl -s --cacert pebble.crt https://10.0.0.4:15000/roots/0 | tee root.crt",
                "END CERTIFICATE");
    }

    private void shareAddress() {
        final String settings =
                find(
                                operator.run("cat /usr/share/doc/berth/docs/operate/public.md"),
                                "(?s)global_defs.*?(?=```)")
                        .replace("203.0.113.10", FLOATING);
        for (final int number : List.of(1, 2, 3)) {
            cluster.server(number)
                    .run(
                            "cat >/etc/keepalived/keepalived.conf <<'END'\n%sEND\nkeepalived --dont-fork --log-console >/run/berth-keepalived.log 2>&1 &"
                                    .formatted(
                                            settings.replace(
                                                    "10.0.0.1:9000",
                                                    "10.0.0." + number + ":9000")));
        }
        operator.await("curl -s -m 1 -o /dev/null -w %{http_code} http://" + FLOATING, "308");
    }

    private static String get(final String host, final String address) {
        return "curl -sS -m 20 --cacert root.crt --connect-to ::%s: https://%s/"
                .formatted(address, host);
    }

    /** Every front end must have a valid certificate at all times. */
    private Set<String> serials() {
        final Set<String> serials = new HashSet<>();
        for (final String address : List.of("10.0.0.1", "10.0.0.2", "10.0.0.3")) {
            assertFinds(operator.run(get(SITE, address)), "public");
            serials.add(
                    operator.run(
                            "openssl s_client -connect %s:443 -servername %s </dev/null 2>/dev/null | openssl x509 -noout -serial"
                                    .formatted(address, SITE)));
        }
        return serials;
    }

    private void assertOnlyServedHostsAreCertified() {
        operator.run(60, get("invented.default.apps.example.com", FLOATING));
        operator.run(60, get("other.example.net", FLOATING));
        assertEquals(
                List.of("apps.example.com", "shop.example.org", SITE),
                operator.run("berth certificates list | grep -o '^[a-z.]*example[a-z.]*'")
                        .lines()
                        .toList());
        assertFalse(
                operator.run(get("apps.example.com", FLOATING) + "metrics")
                        .contains("berth_front"));
    }

    private void assertFunctionsLackTheCapability() {
        operator.run(
                """
                printf 'def handler(event, context): return open("/proc/self/status").read()' >status.py
                berth functions create status --code status.py
                """);
        assertFinds(cluster.send(1, "status", "-d {}"), "CapEff:..0{16}", "CapAmb:..0{16}");
        assertFinds(
                cluster.server(1)
                        .run(
                                "ss -Hltnp sport = :443 | grep -c pid=$(pgrep -P $(cat /run/berth-worker.pid)),"),
                "^1");
    }

    private void surviveTheHostWithTheAddress() {
        cluster.server(holder()).run("kill $(cat /run/berth-front-end.pid)");
        for (int request = 0; request < 60; request++) {
            assertFinds(operator.run(get(SITE, FLOATING) + "; sleep 0.25"), "public");
        }
        operator.run("ip link set port" + (holder() - 1) + " down");
        operator.await(get(SITE, FLOATING).replace("-m 20", "-m 2"), "public");
    }

    private int holder() {
        final int[] holders =
                IntStream.rangeClosed(1, 3)
                        .filter(
                                number ->
                                        cluster.server(number).run("ip address").contains(FLOATING))
                        .toArray();
        assertEquals(1, holders.length);
        return holders[0];
    }
}
