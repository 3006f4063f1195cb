package io.berth.ops;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The command without {@code lib/proof}: this module does not depend on what is in there. */
class LeanInstallTest {

    @Test
    void shouldListWhatAnOperatorRuns() {
        assertEquals(
                List.of(
                        "run",
                        "deploy",
                        "apps",
                        "functions",
                        "layers",
                        "secrets",
                        "routes",
                        "servers",
                        "invoke",
                        "logs",
                        "explain",
                        "invocations",
                        "events",
                        "schedules",
                        "mappings",
                        "brokers",
                        "cluster",
                        "top",
                        "usage",
                        "tenants",
                        "workers",
                        "zones",
                        "policy",
                        "keys",
                        "access-keys",
                        "domains",
                        "certificates",
                        "backups",
                        "audit",
                        "init",
                        "join",
                        "leave",
                        "token",
                        "node",
                        "worker",
                        "runtimes",
                        "front-end",
                        "doctor",
                        "help",
                        "completion"),
                List.copyOf(
                        BerthCommand.commandLine(System.out, System.err)
                                .getSubcommands()
                                .keySet()));
        assertLacks(BERTH.ok("--help"), "demo", "Test and");
    }

    @Test
    void shouldNotKnowWhatIsNotThere() {
        final String err = BERTH.run("demo").exits(2).err();
        assertTrue(err.startsWith("berth: 'demo' needs lib/proof"), err);
        assertEquals("Try 'berth --help'.", err.lines().skip(1).findFirst().orElse(""));
    }
}
