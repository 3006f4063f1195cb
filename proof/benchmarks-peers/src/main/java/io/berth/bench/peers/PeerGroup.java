package io.berth.bench.peers;

import io.berth.bench.latency.SubjectContext;
import io.berth.bench.latency.SubjectProcess;
import io.berth.code.FileTrees;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The server processes and temporary directories of one benchmarked system, all removed on close.
 * Not thread-safe, except for {@link #close()}.
 */
public final class PeerGroup implements AutoCloseable {
    private final Path logs;
    private final Path memory;
    private final Path data;
    private final List<SubjectProcess> servers = new ArrayList<>();
    private boolean closed;

    /** Creates the directories for the benchmarked system called {@code name}. */
    public PeerGroup(final String name, final SubjectContext context) {
        try {
            logs = Files.createDirectories(context.directory().resolve("logs"));
            memory = Files.createTempDirectory(context.sharedMemory(), "berth-bench-" + name + '-');
            data =
                    context.fileSyncLevel() == 0
                            ? memory
                            : Files.createDirectories(context.directory().resolve("data"));
        } catch (final IOException ex) {
            throw new IllegalStateException(
                    name + " could not create its directories: " + ex.getMessage(), ex);
        }
    }

    /** Describes where an acknowledged operation is stored: in the page cache or on disk. */
    public static String durability(final SubjectContext context) {
        return context.fileSyncLevel() == 0 ? "kernels of a majority" : "disks of a majority";
    }

    /** Returns a directory for media drivers, which is always in shared memory. */
    public Path memory() {
        return memory;
    }

    /** Returns the directory for logs and databases: on disk with fsync, else in shared memory. */
    public Path data() {
        return data;
    }

    /** Starts a server process with the given command line. */
    public synchronized SubjectProcess start(final String name, final List<String> command) {
        checkOpen();
        final SubjectProcess server = SubjectProcess.start(name, logs, command);
        servers.add(server);
        return server;
    }

    /** Starts a server process with this JVM's Java binary and class path. */
    public synchronized SubjectProcess startJava(
            final String name,
            final List<String> jvmOptions,
            final Class<?> mainClass,
            final List<String> arguments) {
        checkOpen();
        final SubjectProcess server =
                SubjectProcess.java(name, logs, jvmOptions, mainClass.getName(), arguments);
        servers.add(server);
        return server;
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the benchmark is shutting down");
        }
    }

    /** Returns all started servers, in start order. */
    public synchronized List<SubjectProcess> servers() {
        return List.copyOf(servers);
    }

    public List<ProcessHandle> handles() {
        return servers().stream().map(SubjectProcess::handle).toList();
    }

    /** Returns distinct ports that were free a moment ago. */
    public static int[] freePorts(final int count) {
        final List<ServerSocket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().mapToInt(ServerSocket::getLocalPort).toArray();
        } catch (final IOException ex) {
            throw new IllegalStateException("no free port: " + ex.getMessage(), ex);
        } finally {
            sockets.forEach(PeerGroup::quietClose);
        }
    }

    private static void quietClose(final ServerSocket socket) {
        try {
            socket.close();
        } catch (final IOException ignored) {
            // The port stays in use, which the server that tries to bind it will report.
        }
    }

    /** Kills the servers, even paused ones, and removes the directories. Never throws. */
    @Override
    public synchronized void close() {
        closed = true;
        servers.forEach(SubjectProcess::close);
        FileTrees.discard(memory);
        FileTrees.discard(data);
    }
}
