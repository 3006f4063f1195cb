package io.berth.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.InvocationResult;
import io.berth.ops.BerthCommand;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.ProcessPlaces;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("long")
@Tag("concurrent")
class Ipv6Test {
    @Test
    void shouldServeOnIpv6UnderTheAddressesThatTheClusterNames() {
        final LocalClusterContext context =
                new LocalClusterContext()
                        .nodes(1)
                        .workers(1)
                        .places(new Loopback())
                        .workerProperty("berth.worker.bind", "[::]");
        try (Fleet fleet = Fleet.start(context)) {
            final String ingress = fleet.cluster.ingress();
            assertTrue(ingress.contains("[::1]:"), ingress);
            fleet.createFunction("there", Duration.ofSeconds(5));

            final InvocationResult result =
                    fleet.invoke("there", Duration.ZERO, Duration.ofSeconds(20)).join();
            final ByteArrayOutputStream said = new ByteArrayOutputStream();
            final PrintStream out = new PrintStream(said, true, UTF_8);
            final int code =
                    BerthCommand.execute(out, out, "functions", "list", "--ingress", ingress);

            assertTrue(result.isOk(), result::message);
            assertEquals(0, code, () -> said.toString(UTF_8));
            assertTrue(said.toString(UTF_8).contains("there"), () -> said.toString(UTF_8));
        }
    }

    private static final class Loopback implements ProcessPlaces {
        @Override
        public String host(final String process) {
            return "[::1]";
        }

        @Override
        public List<String> launcher(final String process) {
            return List.of();
        }
    }
}
