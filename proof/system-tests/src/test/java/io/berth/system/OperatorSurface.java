package io.berth.system;

import io.berth.events.member.EventStoreSettings;
import io.berth.front.FrontEndSettings;
import io.berth.node.member.NodeConfiguration;
import io.berth.ops.BerthCommand;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.worker.WorkerContext;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import picocli.CommandLine;

/** Lists the commands, flags and configuration keys of the version on the class path. */
final class OperatorSurface {
    private OperatorSurface() {}

    /** Returns lines such as {@code berth cluster start} and {@code berth cluster start --dir}. */
    static SortedSet<String> commands() throws ReflectiveOperationException {
        final Method tree =
                BerthCommand.class.getDeclaredMethod(
                        "commandLine", PrintStream.class, PrintStream.class);
        tree.setAccessible(true);
        final PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        final SortedSet<String> lines = new TreeSet<>();
        addCommand("berth", (CommandLine) tree.invoke(null, nowhere, nowhere), lines);
        return lines;
    }

    private static void addCommand(
            final String words, final CommandLine command, final SortedSet<String> lines) {
        lines.add(words);
        command.getCommandSpec()
                .optionsMap()
                .keySet()
                .forEach(flag -> lines.add(words + " " + flag));
        command.getSubcommands()
                .forEach((name, inner) -> addCommand(words + " " + name, inner, lines));
    }

    /** Returns a line such as {@code node berth.node.id} for each process that accepts a key. */
    static SortedSet<String> settings(final Collection<String> keys) throws IOException {
        final SortedSet<String> lines = new TreeSet<>();
        // The cluster is never started. It only supplies a valid file for each kind of process.
        try (LocalCluster cluster =
                LocalCluster.create(
                        new LocalClusterContext()
                                .nodes(1)
                                .workers(1)
                                .frontEnds(1)
                                .eventMembers(1))) {
            addSettings(
                    "events",
                    cluster.eventMembers().get(0),
                    file -> EventStoreSettings.load(file, line -> {}),
                    keys,
                    lines);
            addSettings("node", cluster.node(0), NodeConfiguration::load, keys, lines);
            addSettings("worker", cluster.worker(0), WorkerContext::load, keys, lines);
            addSettings(
                    "front-end",
                    cluster.frontEnds().processes().get(0),
                    file -> FrontEndSettings.load(file, warning -> {}),
                    keys,
                    lines);
        }
        return lines;
    }

    private static void addSettings(
            final String kind,
            final LocalProcess process,
            final Consumer<Path> reader,
            final Collection<String> keys,
            final SortedSet<String> lines)
            throws IOException {
        final Path file = process.directory().resolve(kind + ".properties");
        final String valid = Files.readString(file);
        for (final String key : keys) {
            // An empty value counts as not set, but an unknown key is refused whatever its value.
            final boolean isSet = valid.lines().anyMatch(line -> line.startsWith(key + "="));
            Files.writeString(file, isSet ? valid : valid + key + "=\n");
            try {
                reader.accept(file);
                lines.add(kind + " " + key);
            } catch (final RuntimeException refusal) {
                if (!String.valueOf(refusal.getMessage()).startsWith(key + " is not a known key")) {
                    throw refusal;
                }
            }
        }
    }
}
