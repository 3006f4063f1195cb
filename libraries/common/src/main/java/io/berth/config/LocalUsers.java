package io.berth.config;

import io.berth.concurrent.BackgroundThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The users of this machine whom a local cluster, or a front end without access keys, serves. Every
 * user can reach a loopback port, so a process asks the kernel who owns the other end of each new
 * connection or stream. Thread-safe.
 */
public final class LocalUsers {
    /**
     * The system property that a local cluster gives its processes: the IDs of the users besides
     * root and the process's own, separated by commas, or {@link #ALL}.
     */
    public static final String PROPERTY = "io.berth.local.users";

    public static final String ALL = "all";

    /** What a refused user is told. */
    public static final String REFUSAL =
            "this local cluster serves only the user who started it, who can admit you with 'berth cluster start --allow-user NAME'";

    private static final Path TABLES = Path.of("/proc/net");
    private static final long ROOT = 0;

    /** The kernel may skip a socket if its neighbour in the list closes while the list is read. */
    private static final int PASSES = 2;

    /** Checks nobody. */
    public static final LocalUsers ANY = new LocalUsers(TABLES, null, false);

    /** This is {@link #ANY} except in a process of a local cluster. */
    public static final LocalUsers OF_PROCESS = parse(System.getProperty(PROPERTY, ALL));

    /** The nodes that run inside a user's program, by their ingress addresses. */
    private static final Set<String> EMBEDDED = ConcurrentHashMap.newKeySet();

    private final Path tables;

    /** Null if all users are admitted. */
    private final Set<Long> admitted;

    private final boolean isOwnerOnly;
    private final Queue<Question> questions = new ConcurrentLinkedQueue<>();
    private final Queue<Question> datagramQuestions = new ConcurrentLinkedQueue<>();
    private final Executor reader = BackgroundThread.onDemand("berth-local-users");

    /** Java's clients are in tcp6 and most others in tcp. Only the reader's thread uses this. */
    private boolean wasLastInIpv6;

    private record Question(
            InetSocketAddress own, InetSocketAddress peer, CompletableFuture<Boolean> answer) {}

    LocalUsers(final Path tables, final Set<Long> admitted, final boolean isOwnerOnly) {
        this.tables = tables;
        this.admitted = admitted;
        this.isOwnerOnly = isOwnerOnly;
    }

    /** Returns whether {@link #parse} can read this text. */
    public static boolean isValid(final String others) {
        return others.matches(ALL + "|(\\d{1,10}(,\\d{1,10})*)?");
    }

    /** Reads a value of {@link #PROPERTY}. */
    public static LocalUsers parse(final String others) {
        if (others.equals(ALL)) {
            return ANY;
        }
        final Set<Long> users = new HashSet<>(List.of(ROOT, ownUser()));
        for (final String user : others.split(",")) {
            if (!user.isEmpty()) {
                users.add(Long.valueOf(user));
            }
        }
        return new LocalUsers(TABLES, users, others.isEmpty());
    }

    /**
     * Closes a node in this process, and this process's peers of it, to other users, unless {@link
     * #PROPERTY} is set. Call it before they start, and close the result once they have stopped.
     *
     * @throws IllegalStateException if this system does not name the owners of sockets.
     */
    public static AutoCloseable restrictEmbedded(final String address) {
        if (System.getProperty(PROPERTY) == null) {
            if (!canBeChecked()) {
                throw new IllegalStateException(
                        "only Linux can keep this machine's other users out of the cluster: admit them with -D%s=%s"
                                .formatted(PROPERTY, ALL));
            }
            EMBEDDED.add(address);
        }
        return () -> EMBEDDED.remove(address);
    }

    /** Returns whom the node with this ingress address, and its peers in this process, serve. */
    public static LocalUsers ofNode(final String address) {
        return EMBEDDED.contains(address) ? parse("") : OF_PROCESS;
    }

    private static long ownUser() {
        try {
            return ((Number) Files.getAttribute(Path.of("/proc/self"), "unix:uid")).longValue();
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Returns whether this system names the owners of sockets. */
    public static boolean canBeChecked() {
        return Files.isReadable(TABLES.resolve("tcp"));
    }

    public boolean isRestricted() {
        return admitted != null;
    }

    /** Returns whether all code that this process gets is from its own user or from root. */
    public boolean isOwnerOnly() {
        return isOwnerOnly;
    }

    /** Returns whether to serve the user with this ID. */
    public boolean admits(final long user) {
        return admitted == null || admitted.contains(user);
    }

    /** Returns whether to serve an accepted connection. It may block for some milliseconds. */
    public boolean admits(final Socket accepted) {
        return admits(accepted.getLocalSocketAddress(), accepted.getRemoteSocketAddress()).join();
    }

    /**
     * Decides, on another thread, whether to serve a TCP connection. One to an address of the
     * network is always served, because only a setting that the owner has edited opens such a port.
     */
    public CompletableFuture<Boolean> admits(final SocketAddress own, final SocketAddress peer) {
        if (admitted == null) {
            return CompletableFuture.completedFuture(true);
        }
        if (!(own instanceof InetSocketAddress to && peer instanceof InetSocketAddress from)) {
            return CompletableFuture.completedFuture(false);
        }
        if (!to.getAddress().isLoopbackAddress()) {
            return CompletableFuture.completedFuture(true);
        }
        final Question question = new Question(to, from, new CompletableFuture<>());
        questions.add(question);
        reader.execute(this::answerAll);
        return question.answer;
    }

    /** Reading a list takes milliseconds, so one pass serves all connections that wait. */
    private void answerAll() {
        final List<Question> open = takeAll(questions);
        try {
            final boolean startsWithIpv6 = wasLastInIpv6;
            for (int i = 0; i < 2 * PASSES && !open.isEmpty(); i++) {
                answer(open, startsWithIpv6 == (i % 2 == 0));
            }
        } finally {
            open.forEach(unknown -> unknown.answer.complete(false));
        }
    }

    private void answer(final List<Question> open, final boolean isIpv6) {
        final Set<Integer> ports = portsOf(open);
        for (final SocketTable.Entry socket :
                SocketTable.read(tables.resolve(isIpv6 ? "tcp6" : "tcp"), ports::contains)) {
            for (final Question question : open) {
                if (question.peer.equals(socket.local()) && question.own.equals(socket.remote())) {
                    wasLastInIpv6 = isIpv6;
                    question.answer.complete(admitted.contains(socket.user()));
                }
            }
        }
        open.removeIf(question -> question.answer.isDone());
    }

    /**
     * Decides, on another thread, whether a datagram to this address reaches an admitted user, and
     * nobody else.
     */
    public CompletableFuture<Boolean> receivesAt(final InetSocketAddress address) {
        if (admitted == null) {
            return CompletableFuture.completedFuture(true);
        }
        final Question question = new Question(null, address, new CompletableFuture<>());
        datagramQuestions.add(question);
        reader.execute(this::answerAllOfDatagrams);
        return question.answer;
    }

    private void answerAllOfDatagrams() {
        final List<Question> open = takeAll(datagramQuestions);
        if (open.isEmpty()) {
            return;
        }
        try {
            final Set<Integer> ports = portsOf(open);
            final List<SocketTable.Entry> sockets =
                    Stream.of("udp", "udp6")
                            .flatMap(
                                    table ->
                                            SocketTable.read(tables.resolve(table), ports::contains)
                                                    .stream())
                            .toList();
            open.forEach(
                    question -> question.answer.complete(isOnlyAdmitted(sockets, question.peer)));
        } finally {
            open.forEach(unknown -> unknown.answer.complete(false));
        }
    }

    private boolean isOnlyAdmitted(
            final List<SocketTable.Entry> sockets, final InetSocketAddress address) {
        final List<Long> users =
                sockets.stream()
                        .filter(socket -> socket.local().getPort() == address.getPort())
                        .filter(
                                socket ->
                                        socket.local().equals(address)
                                                || socket.local().getAddress().isAnyLocalAddress()
                                                        && address.getAddress().isLoopbackAddress())
                        .map(SocketTable.Entry::user)
                        .toList();
        return !users.isEmpty() && admitted.containsAll(users);
    }

    private static List<Question> takeAll(final Queue<Question> queue) {
        final List<Question> open = new ArrayList<>();
        for (Question next = queue.poll(); next != null; next = queue.poll()) {
            open.add(next);
        }
        return open;
    }

    private static Set<Integer> portsOf(final List<Question> open) {
        return open.stream().map(one -> one.peer.getPort()).collect(Collectors.toSet());
    }
}
