package io.berth.distribution;

import io.berth.concurrent.Await;
import io.berth.testing.Program;
import io.berth.testing.Texts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The Debian package, unpacked in a directory, and the programs that a test runs beside it. */
final class Installation implements AutoCloseable {
    static final Path DEB = Path.of(System.getProperty("deb"));
    static final Path BALANCER_DEB = Path.of(System.getProperty("balancer.deb")).normalize();
    static final Duration LIMIT = Duration.ofMinutes(3);

    private final Path directory;
    private final List<Process> started = new ArrayList<>();

    Installation(final Path directory) {
        Program.require("dpkg-deb");
        this.directory = directory;
        run(0, "dpkg-deb", "--extract", DEB.toString(), ".");
    }

    /** Starts a program, which writes to the log with this name. */
    Process start(final String log, final String... command) {
        final Process process = program(command).start(directory.resolve(log));
        started.add(process);
        return process;
    }

    /** Asserts the exit code of a program, and returns what it printed on both streams. */
    String run(final int exitCode, final String... command) {
        return program(command).mergingStreams().within(LIMIT).run().exits(exitCode).out();
    }

    private Program program(final String[] command) {
        return Program.of("", List.of(command))
                .in(directory)
                .environment(all -> all.keySet().removeIf(name -> name.matches("(BERTH|XDG)_.*")))
                .variable("HOME", directory)
                .variable("PATH", directory.resolve("usr/bin") + ":" + System.getenv("PATH"))
                .variable("BERTH_JAVA_HOME", System.getProperty("java.home"))
                .variable("BERTH_JAVA_OPTS", "-XX:TieredStopAtLevel=1")
                .variable("BERTH_WARM_UP_CALLS", 400)
                .variable("BERTH_KEY", directory.resolve("operator.key"));
    }

    /** A line as it is typed into a shell. */
    String type(final int exitCode, final String line) {
        return run(exitCode, "sh", "-c", line);
    }

    @Override
    public void close() {
        started.forEach(Process::destroy);
        Await.until(Duration.ofSeconds(40), () -> started.stream().noneMatch(Process::isAlive));
        started.stream().filter(Process::isAlive).forEach(Program::kill);
    }

    /** Returns a page's first command that starts with these words, without its comment. */
    static String step(final String page, final String start) {
        return Texts.find(page, "(?m)^" + Pattern.quote(start) + "[^#\n]*");
    }
}
