package io.berth.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs the {@code berth} command in the test's JVM. Instances are immutable. */
public final class Berth {
    /** Runs commands with no further options. */
    public static final Berth BERTH = new Berth(List.of());

    /** The tests of that class's module use this library, so it cannot be imported here. */
    private static final String COMMAND = "io.berth.ops.BerthCommand";

    private final List<Object> options;

    private Berth(final List<Object> options) {
        this.options = options;
    }

    /** Returns a runner that appends these options, such as {@code --dir}, to every command. */
    public Berth with(final Object... more) {
        return new Berth(Stream.concat(options.stream(), Stream.of(more)).toList());
    }

    /**
     * Runs a command that must succeed, and returns its standard output.
     *
     * @see #run
     */
    public String ok(final String words, final Object... arguments) {
        return run(words, arguments).ok();
    }

    /** Runs a command that must exit with this code. */
    public Output expect(final int code, final String words, final Object... arguments) {
        return run(words, arguments).exits(code);
    }

    /**
     * Runs a command.
     *
     * @param words the start of the command, separated by spaces.
     * @param arguments further arguments, which may contain spaces. Collections and arrays are
     *     expanded.
     */
    public Output run(final String words, final Object... arguments) {
        return runPrinting(new ByteArrayOutputStream(), words, arguments);
    }

    /** Like {@link #run}, but another thread can read both streams from {@code text} meanwhile. */
    public Output runPrinting(
            final ByteArrayOutputStream text, final String words, final Object... arguments) {
        final List<String> line = Program.line(words, arguments, options);
        final ByteArrayOutputStream out = copyingTo(text);
        final ByteArrayOutputStream err = copyingTo(text);
        final int code =
                execute(
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        line.toArray(String[]::new));
        return new Output(
                "berth " + String.join(" ", line),
                code,
                out.toString(UTF_8),
                err.toString(UTF_8),
                text.toString(UTF_8));
    }

    /** Describes a command in another JVM, for tests that signal it or change its environment. */
    public Program inChild(final Path temporary, final String words, final Object... arguments) {
        return Program.java(childArguments(temporary), Program.line(words, arguments, options));
    }

    /**
     * Returns the options and the main class of such a JVM. It inherits the {@code io.berth.*}
     * properties, so that its clusters start as quickly as the test's, and keep their logs.
     */
    public static List<String> childArguments(final Path temporary) {
        return Stream.concat(
                        System.getProperties().stringPropertyNames().stream()
                                .filter(name -> name.startsWith("io.berth."))
                                .map(name -> "-D" + name + '=' + System.getProperty(name)),
                        Stream.of("-Djava.io.tmpdir=" + temporary, COMMAND))
                .toList();
    }

    private static int execute(final PrintStream out, final PrintStream err, final String[] line) {
        try {
            return (int)
                    Class.forName(COMMAND)
                            .getMethod(
                                    "execute", PrintStream.class, PrintStream.class, String[].class)
                            .invoke(null, out, err, line);
        } catch (final InvocationTargetException ex) {
            throw new AssertionError(List.of(line) + " threw an exception", ex.getCause());
        } catch (final ReflectiveOperationException ex) {
            throw new IllegalStateException("this module does not depend on ops-scripts", ex);
        }
    }

    private static ByteArrayOutputStream copyingTo(final ByteArrayOutputStream copy) {
        return new ByteArrayOutputStream() {
            @Override
            public synchronized void write(final int value) {
                super.write(value);
                copy.write(value);
            }

            @Override
            public synchronized void write(final byte[] bytes, final int from, final int length) {
                super.write(bytes, from, length);
                copy.write(bytes, from, length);
            }
        };
    }
}
