package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives a running single server a new address. */
@Tag("long")
@Timeout(900)
class MovedServerTest {
    private static final String INIT =
            "export BERTH_WARM_UP_CALLS=0 BERTH_FAILOVER_PROFILE=patient; berth init";

    @TempDir private Path directory;

    @Test
    void shouldKeepFunctionsSecretsKeysAndEvents() throws IOException {
        Program.require("pgrep");
        try (TestHost server = new TestHost(directory, "022")) {
            TestHost.connect(List.of(server));
            server.install();
            server.run(INIT);
            server.run(
                    """
                printf secret | berth secrets set password
                printf 'import os\\ndef handler(event, context): print("got", event); return os.environ["P"]' >f.py
                berth functions create f --code f.py --secret P=password
                berth invoke f {}
                """);
            final String accessKey = find(server.run("berth access-keys create"), "(export .*\n)+");

            server.run(
                    "ip address delete 10.0.0.1/24 dev eth0; ip address add 10.0.0.9/24 dev eth0");
            assertFinds(
                    server.run(2, INIT),
                    "no longer has the address 10.0.0.1: name its new one with --hosts");
            // This attempt fails after it has changed the node's settings, but before the others.
            server.run(1, INIT + " --hosts 10.0.0.9 --labels '#'");
            // This one changes all settings to another address, and then fails at the front end's
            // port.
            server.run(
                    "ip address add 10.0.0.8/32 dev eth0; /usr/bin/python3 -m http.server 9000 >/dev/null 2>&1 & echo $! >holder");
            server.run(1, INIT + " --hosts 10.0.0.8 --wait 1s");
            server.run(
                    "kill $(cat holder); grep -q 10.0.0.8:9000 /etc/berth/front-end.properties; ip address delete 10.0.0.8/32 dev eth0");
            assertFinds(
                    server.run(INIT + " --hosts 10.0.0.9"),
                    "has moved from 10.0.0.1 to 10.0.0.9",
                    "API is at https://10.0.0.9:9000");

            server.run(1, "grep -rF -e 10.0.0.1 -e 10.0.0.8 /etc/berth .config/berth/cells");
            assertFinds(
                    server.run("berth keys list"),
                    "worker-10.0.0.1 .* withdrawn",
                    "front-end-10.0.0.1 .* withdrawn");
            assertEquals(
                    "\"secret\"",
                    server.run(
                            accessKey
                                    + "curl -sS --cacert /etc/berth/ca.crt --aws-sigv4 aws:amz:us-east-1:lambda -u $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
                                    + " -d {} https://10.0.0.9:9000/2015-03-31/functions/f/invocations"));
            server.run("berth invoke f '\"moved\"' --async");
            server.await("berth logs f", "got moved");
        }
    }
}
