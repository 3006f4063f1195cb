package io.berth.node.member;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.storage.DurableFiles;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a member stores about replaced hosts. Backups omit the file, and a repair keeps it.
 *
 * @param enforced the replacements that every other member either knows of or is suspended for.
 * @param suspended the members whose consensus messages are dropped, because they might count a
 *     replaced host's vote.
 */
public record RosterFile(Roster roster, Roster enforced, Set<Integer> suspended) {
    public static final String NAME = "roster";

    private static final RosterFile NONE = new RosterFile(Roster.EMPTY, Roster.EMPTY, Set.of());

    /** A damaged file counts as none, and the member learns the roster from the others again. */
    public static RosterFile read(final Path nodeDir) {
        try {
            final List<String> lines = Files.readAllLines(nodeDir.resolve(NAME), ISO_8859_1);
            if (lines.size() != 4 || !lines.get(3).equals(checksum(lines.subList(0, 3)))) {
                return NONE;
            }
            return new RosterFile(
                    Roster.parse(lines.get(0)),
                    Roster.parse(lines.get(1)),
                    Arrays.stream(lines.get(2).split(","))
                            .filter(id -> !id.isEmpty())
                            .map(Integer::valueOf)
                            .collect(Collectors.toUnmodifiableSet()));
        } catch (final IOException | IllegalArgumentException unreadable) {
            return NONE;
        }
    }

    RosterFile with(final Roster more) {
        return new RosterFile(roster.merge(more), enforced, suspended);
    }

    void write(final Path nodeDir) throws IOException {
        final List<String> lines =
                List.of(
                        roster.toString(),
                        enforced.toString(),
                        suspended.stream()
                                .sorted()
                                .map(String::valueOf)
                                .collect(Collectors.joining(",")));
        DurableFiles.write(
                nodeDir.resolve(NAME), List.of(String.join("\n", lines), checksum(lines)));
    }

    private static String checksum(final List<String> lines) {
        return Sha256.of(String.join("\n", lines).getBytes(ISO_8859_1));
    }
}
