package io.berth.kernel;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the host's cgroup hierarchies, and the place of this process in them.
 *
 * @param proc the mount point of the proc file system.
 */
public record CgroupMounts(Path proc) {
    /** Stands for the one hierarchy of version 2, where a controller's name is expected. */
    public static final String UNIFIED = "";

    /**
     * A mounted hierarchy.
     *
     * @param root the cgroup that is visible at the mount point.
     */
    public record Hierarchy(Path root, Path mountPoint, List<String> controllers) {}

    /** The cgroup of this process in one hierarchy. */
    public record Place(Path directory, Path mountPoint, boolean isUnified) {}

    public List<Hierarchy> hierarchies() {
        final List<Hierarchy> found = new ArrayList<>();
        for (final String line :
                KernelFiles.read(proc.resolve("self/mountinfo")).lines().toList()) {
            final List<String> fields = List.of(line.split(" "));
            final String type = fields.get(fields.indexOf("-") + 1);
            if (type.startsWith("cgroup")) {
                found.add(
                        new Hierarchy(
                                Path.of(fields.get(3).translateEscapes()),
                                Path.of(fields.get(4).translateEscapes()),
                                type.equals("cgroup2")
                                        ? List.of(UNIFIED)
                                        : List.of(fields.get(fields.size() - 1).split(","))));
            }
        }
        return found;
    }

    /** Returns the cgroup of this process for a controller, if its hierarchy is mounted. */
    public Optional<Place> placeOf(final String controller) {
        for (final String line : KernelFiles.read(proc.resolve("self/cgroup")).lines().toList()) {
            final String[] fields = line.split(":", 3);
            if (List.of(fields[1].split(",")).contains(controller)) {
                final Path own = Path.of(fields[2]);
                return hierarchies().stream()
                        .filter(
                                mount ->
                                        mount.controllers.contains(controller)
                                                && own.startsWith(mount.root))
                        .map(
                                mount ->
                                        new Place(
                                                mount.mountPoint.resolve(
                                                        mount.root.relativize(own)),
                                                mount.mountPoint,
                                                controller.equals(UNIFIED)))
                        .findFirst();
            }
        }
        return Optional.empty();
    }
}
