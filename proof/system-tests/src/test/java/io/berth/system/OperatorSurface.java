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
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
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

    /**
     * Returns a line such as {@code node berth.node.id} for each process that accepts a key.
     *
     * @param keys returns the keys to try for a kind of process, such as {@code node}.
     */
    static SortedSet<String> settings(final Function<String, Collection<String>> keys)
            throws IOException {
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
            final Function<String, Collection<String>> keys,
            final SortedSet<String> lines)
            throws IOException {
        final Path file = process.directory().resolve(kind + ".properties");
        final String valid = Files.readString(file);
        final Set<String> accepted = new TreeSet<>(keys.apply(kind));
        String unknown;
        do {
            // An empty value counts as not set, but an unknown key is refused whatever its value.
            Files.writeString(
                    file,
                    accepted.stream()
                            .filter(
                                    key ->
                                            valid.lines()
                                                    .noneMatch(line -> line.startsWith(key + "=")))
                            .map(key -> key + "=\n")
                            .collect(Collectors.joining("", valid, "")));
            unknown = firstUnknownKey(reader, file, accepted);
        } while (accepted.remove(unknown));
        accepted.forEach(key -> lines.add(kind + " " + key));
    }

    /** Returns the key for which the file is refused, or an empty string if it is accepted. */
    private static String firstUnknownKey(
            final Consumer<Path> reader, final Path file, final Set<String> keys) {
        try {
            reader.accept(file);
            return "";
        } catch (final RuntimeException refusal) {
            final String message = String.valueOf(refusal.getMessage());
            return keys.stream()
                    .filter(key -> message.startsWith(key + " is not a known key"))
                    .findFirst()
                    .orElseThrow(() -> refusal);
        }
    }
}
