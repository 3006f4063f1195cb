package io.berth.ops;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.ops.platform.LambdaCommands;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** The command without {@code lib/proof}: this module does not depend on what is in there. */
class LeanInstallTest {

    @Test
    void shouldListWhatAnOperatorRuns() {
        assertEquals(
                List.of(
                        "serve",
                        "run",
                        "deploy",
                        "apps",
                        "functions",
                        "layers",
                        "secrets",
                        "routes",
                        "servers",
                        "apply",
                        "export",
                        "teams",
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

    @Tag("long")
    @Test
    void shouldParseEveryExample() {
        for (final String example : HelpPage.EXAMPLES.lines().toList()) {
            final String[] words =
                    Pattern.compile("'[^']*'|\\S+")
                            .matcher(example)
                            .results()
                            .skip(1)
                            .map(word -> word.group())
                            .toArray(String[]::new);
            BerthCommand.commandLine(System.out, System.err).parseArgs(words);
        }
    }

    @Test
    void shouldBeNamedInTheRefusalsOfTheBalancer() {
        final Set<String> added = new TreeSet<>();
        collect(BerthCommand.commandLine(System.out, System.err).getCommandSpec(), added);

        assertEquals(
                added, UsageErrors.ofPlatform().collect(Collectors.toCollection(TreeSet::new)));
    }

    /** Adds each subcommand and option that this module declares for a command of the balancer. */
    private static void collect(final CommandSpec command, final Set<String> added) {
        if (isOwn(command.userObject())) {
            added.add(command.qualifiedName());
            return;
        }
        command.mixins().values().stream()
                .filter(mixin -> isOwn(mixin.userObject()))
                .flatMap(mixin -> mixin.optionsMap().keySet().stream())
                .forEach(name -> added.add(command.qualifiedName() + " " + name));
        command.subcommands().values().forEach(one -> collect(one.getCommandSpec(), added));
    }

    private static boolean isOwn(final Object object) {
        return object.getClass().getProtectionDomain()
                == LambdaCommands.class.getProtectionDomain();
    }
}
