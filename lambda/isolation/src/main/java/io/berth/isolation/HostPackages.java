package io.berth.isolation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The Debian packages that are installed on this host for its own architecture. */
final class HostPackages {
    private static final String FIELDS =
            "${db:Status-Status} ${Architecture};${Package};${binary:Package};${Version};${Provides};${Pre-Depends},${Depends}\\n";

    private final String query = Programs.require("dpkg-query", "dpkg");
    private final Map<String, Installed> byName = new HashMap<>();

    /** One package, whose {@code needs} have the syntax of the field Depends. */
    record Installed(String name, String version, String needs) {
        @Override
        public String toString() {
            return name + " " + version;
        }
    }

    HostPackages() throws IOException {
        for (final String line : Programs.linesOf(List.of(query, "-W", "-f", FIELDS))) {
            final String[] fields = line.split(";", -1);
            if (fields[0].matches("installed (amd64|all)")) {
                final Installed one = new Installed(fields[2], fields[3], fields[5]);
                byName.put(fields[1], one);
                for (final String provided : fields[4].split(",")) {
                    byName.putIfAbsent(nameIn(provided), one);
                }
            }
        }
        byName.remove("");
    }

    private static String nameIn(final String relation) {
        return relation.strip().replaceFirst("[ :].*", "");
    }

    /** Finds the package whose name starts the text, or one that provides that name. */
    Optional<Installed> find(final String relation) {
        return Optional.ofNullable(byName.get(nameIn(relation)));
    }

    List<String> namesLike(final String pattern) {
        return byName.keySet().stream().filter(name -> name.matches(pattern)).sorted().toList();
    }

    Set<Installed> withDependencies(final List<String> names) throws IOException {
        final Set<Installed> all = new TreeSet<>(Comparator.comparing(Installed::name));
        for (final String name : names) {
            if (!byName.containsKey(name)) {
                throw new IOException(
                        "the package '"
                                + name
                                + "' is not installed on this host: install it first");
            }
            add(byName.get(name), all);
        }
        return all;
    }

    private void add(final Installed one, final Set<Installed> all) {
        if (all.add(one)) {
            for (final String choices : one.needs.split(",")) {
                Stream.of(choices.split("\\|"))
                        .flatMap(choice -> find(choice).stream())
                        .findFirst()
                        .ifPresent(needed -> add(needed, all));
            }
        }
    }

    List<String> filesOf(final Set<Installed> packages) throws IOException {
        final List<String> command = new ArrayList<>(List.of(query, "-L"));
        packages.forEach(one -> command.add(one.name));
        return Programs.linesOf(command).stream().filter(line -> line.startsWith("/")).toList();
    }
}
