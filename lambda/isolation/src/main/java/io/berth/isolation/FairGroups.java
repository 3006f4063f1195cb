package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The intermediate cgroups that share the CPU fairly: one per tenant, and below it one per
 * function. Tenants have equal weights. A function's weight is proportional to the memory of its
 * largest guest. A group exists while it has a guest. Thread safe.
 *
 * <p>Directories are numbered, and numbers are never reused. So no path contains user input, and a
 * starting guest never needs a group that is being removed.
 */
final class FairGroups {
    private final Kernel kernel;
    private final Group root;
    private Group lastTenant;
    private long lastNumber;

    /** The operations that differ between cgroups v1 and v2. */
    interface Kernel {
        /** Lets a new group have children. */
        default void prepare(final Path group) throws IOException {}

        void weigh(Path group, long memoryBytes) throws IOException;
    }

    private static final class Group {
        private final Group parent;
        private final Path directory;
        private final Map<String, Group> children = new HashMap<>();
        private final List<Seat> seats = new ArrayList<>();

        /** Null until the group belongs to a tenant or a function. */
        private String name;

        Group(final Group parent, final Path directory) {
            this.parent = parent;
            this.directory = directory;
        }

        void rename(final String newName) {
            parent.children.remove(name);
            name = newName;
            parent.children.put(name, this);
        }
    }

    /** One guest's membership of a function's group. */
    static final class Seat {
        private final Group function;
        private long memoryBytes;

        private Seat(final Group function) {
            this.function = function;
            function.seats.add(this);
            function.parent.seats.add(this);
        }

        /** Returns the directory in which to create the guest's cgroup. */
        Path directory() {
            return function.directory;
        }
    }

    FairGroups(final Path directory, final Kernel kernel) {
        this.kernel = kernel;
        root = new Group(null, directory);
    }

    /** Gives a guest a seat in the groups of its tenant and function. */
    synchronized Seat take(final GuestSpec spec) throws IOException {
        final Group tenant = root.children.get(spec.tenant());
        final Seat seat =
                seat(tenant, tenant == null ? null : tenant.children.get(spec.function()));
        try {
            assign(seat, spec);
        } catch (final IOException refused) {
            leave(seat);
            throw refused;
        }
        return seat;
    }

    /** Reserves a seat for a guest without a function, in a new group of the latest tenant. */
    synchronized Seat reserve() throws IOException {
        return seat(lastTenant == null || lastTenant.seats.isEmpty() ? null : lastTenant, null);
    }

    /** Assigns a reserved seat to the guest. Returns false if the guest belongs in other groups. */
    synchronized boolean claim(final Seat seat, final GuestSpec spec) throws IOException {
        final Group reserved = seat.function.parent;
        final Group tenant = root.children.get(spec.tenant());
        final boolean fits =
                tenant == null
                        ? reserved.seats.size() == 1
                        : tenant == reserved && !tenant.children.containsKey(spec.function());
        if (fits) {
            assign(seat, spec);
        }
        return fits;
    }

    /** Frees the seat after the guest's cgroup has been removed. Idempotent. */
    synchronized void leave(final Seat seat) {
        if (seat.function.seats.remove(seat)) {
            seat.function.parent.seats.remove(seat);
            try {
                weigh(seat.function);
            } catch (final IOException ignored) {
                // The other guests keep the weight that they had.
            }
            removeIfEmpty(seat.function);
            removeIfEmpty(seat.function.parent);
        }
    }

    /** Creates a seat, and first the tenant or function group if that argument is null. */
    private Seat seat(final Group givenTenant, final Group function) throws IOException {
        final Group tenant = givenTenant == null ? create(root, "tenant-") : givenTenant;
        try {
            return new Seat(function == null ? create(tenant, "function-") : function);
        } finally {
            removeIfEmpty(tenant);
        }
    }

    private Group create(final Group parent, final String prefix) throws IOException {
        final Path directory =
                Files.createDirectory(parent.directory.resolve(prefix + ++lastNumber));
        try {
            kernel.prepare(directory);
        } catch (final IOException refused) {
            directory.toFile().delete();
            throw refused;
        }
        return new Group(parent, directory);
    }

    private void assign(final Seat seat, final GuestSpec spec) throws IOException {
        lastTenant = seat.function.parent;
        lastTenant.rename(spec.tenant());
        seat.function.rename(spec.function());
        seat.memoryBytes = spec.memoryBytes();
        weigh(seat.function);
    }

    private void weigh(final Group function) throws IOException {
        long largest = 0;
        for (final Seat seat : function.seats) {
            largest = Math.max(largest, seat.memoryBytes);
        }
        if (largest > 0) {
            kernel.weigh(function.directory, largest);
        }
    }

    /** Removes an empty group. If that fails, the sweeper removes it when the worker exits. */
    private static void removeIfEmpty(final Group group) {
        if (group.seats.isEmpty()) {
            group.parent.children.remove(group.name);
            group.directory.toFile().delete();
        }
    }
}
