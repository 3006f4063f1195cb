package io.berth.events.member;

import io.berth.code.FileTrees;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.node.disk.DamageException;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.repair.ExternalState;
import io.berth.node.storage.Checkpoint;
import io.berth.node.storage.Checkpoints;
import io.berth.wire.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Copies a {@link Checkpoint} from another member. Consecutive checkpoints of one member share most
 * files, so only new files are copied in each round.
 */
final class CheckpointFetch implements ExternalState {
    private static final String PATH = "/checkpoint";
    private static final int RESPONSE_MS = 30_000;
    private static final int ROUNDS = 20;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Asks for the newest checkpoint that has the file. */
    private static final long ANY = 0;

    private final Path nodeDir;
    private final Path draft;
    private final List<ControlChannel> others;
    private final Consumer<String> log;
    private final Map<String, Checkpoint.Part> fetched = new HashMap<>();

    /** {@code key} signs the requests, or supplies null if no key is required. */
    CheckpointFetch(
            final NodeConfiguration configuration,
            final Supplier<Identity> key,
            final Consumer<String> log) {
        this.log = log;
        nodeDir = configuration.nodeDir();
        draft = nodeDir.resolve("fetched-checkpoint");
        others = new ArrayList<>(configuration.otherNodes(key));
    }

    /** Lets the other members fetch the checkpoints in this directory. */
    public static void serve(final Path nodeDir, final BiConsumer<String, ControlRoute> routes) {
        routes.accept(PATH, request -> send(nodeDir, request));
    }

    private static void send(final Path nodeDir, final ControlRequest request) throws IOException {
        request.requireOperator();
        final long wanted = request.number("position");
        final String name = request.parameter("name");
        for (final long position : Checkpoints.positions(nodeDir)) {
            for (final Path file : FileTrees.list(Checkpoints.at(nodeDir, position))) {
                if ((wanted == ANY || wanted == position)
                        && file.getFileName().toString().equals(name)) {
                    try (InputStream in = Files.newInputStream(file)) {
                        in.transferTo(request.stream());
                    }
                    return;
                }
            }
        }
        throw new ControlException(ControlException.NOT_FOUND, "it has no such checkpoint");
    }

    @Override
    public void fetchMost(final BooleanSupplier isStopped) {
        awaitAccess(isStopped);
        try {
            FileTrees.delete(draft);
            for (final ControlChannel other : List.copyOf(others)) {
                if (copyMost(other, isStopped)) {
                    others.remove(other);
                    others.add(0, other);
                    return;
                }
            }
        } catch (final IOException failure) {
            // The complete copy meets the same failure, and reports it.
        }
    }

    /**
     * The member uses its node's key, which a new node enrols only after it has fetched its own
     * data.
     */
    private void awaitAccess(final BooleanSupplier isStopped) {
        final String refusal = refusal();
        if (refusal != null) {
            log.accept(
                    "waits until the node on this host has joined the cluster, because "
                            + refusal
                            + " does not accept its key yet");
            while (!isStopped.getAsBoolean() && refusal() != null) {
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    /**
     * Returns the address of a member that refuses the key, or null if none does or any accepts it.
     */
    private String refusal() {
        String refusing = null;
        for (final ControlChannel other : others) {
            try {
                list(other, ANY);
                return null;
            } catch (final IOException failure) {
                if (ControlException.is(failure, ControlException.NOT_FOUND)) {
                    return null;
                }
                if (ControlException.is(failure, ControlException.REFUSED)) {
                    refusing = other.address();
                }
            }
        }
        return refusing;
    }

    /** Returns false if the member has no checkpoint or does not respond. */
    private boolean copyMost(final ControlChannel other, final BooleanSupplier isStopped) {
        try {
            final Checkpoint newest = list(other, ANY);
            log.accept(
                    "fetching a checkpoint of "
                            + (newest.bytes() >> 20)
                            + " MiB from "
                            + other.address());
            for (final Checkpoint.Part part : newest.parts()) {
                try {
                    if (!isStopped.getAsBoolean()) {
                        copy(other, ANY, part);
                    }
                } catch (final ControlException | DamageException replaced) {
                    // A newer checkpoint no longer has this file.
                }
            }
            return true;
        } catch (final IOException failure) {
            return false;
        }
    }

    @Override
    public void complete(final long position) throws IOException {
        String reason = "";
        for (int round = 0; round < ROUNDS; round++) {
            for (final ControlChannel other : others) {
                try {
                    Checkpoints.install(copyAll(other, position), nodeDir, position);
                    return;
                } catch (final IOException failure) {
                    reason = other.address() + ": " + failure.getMessage();
                }
            }
            LockSupport.parkNanos(RETRY_NS);
        }
        throw new IOException(
                "no member supplies the checkpoint at position " + position + " (" + reason + ")");
    }

    private Checkpoint copyAll(final ControlChannel other, final long position) throws IOException {
        final Checkpoint checkpoint = list(other, position);
        final Set<Path> needed = new HashSet<>();
        for (final Checkpoint.Part part : checkpoint.parts()) {
            copy(other, position, part);
            needed.add(draft.resolve(part.name()));
        }
        for (final Path file : FileTrees.list(draft)) {
            if (!needed.contains(file)) {
                fetched.remove(file.getFileName().toString());
                Files.delete(file);
            }
        }
        return checkpoint;
    }

    private Checkpoint list(final ControlChannel other, final long position) throws IOException {
        try (InputStream in = open(other, position, Checkpoint.LIST)) {
            return Checkpoint.parse(draft, in.readNBytes(ControlJson.MAX_BYTES));
        }
    }

    private void copy(final ControlChannel other, final long position, final Checkpoint.Part part)
            throws IOException {
        if (!part.equals(fetched.get(part.name()))) {
            fetched.remove(part.name());
            try (InputStream in = open(other, position, part.name())) {
                Files.copy(
                        in,
                        Files.createDirectories(draft).resolve(part.name()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
            new Checkpoint(draft, List.of()).verify(part, () -> {});
            fetched.put(part.name(), part);
        }
    }

    private static InputStream open(
            final ControlChannel other, final long position, final String name) throws IOException {
        return other.open(
                ControlChannel.request(PATH, "position", position, "name", name),
                null,
                RESPONSE_MS);
    }
}
