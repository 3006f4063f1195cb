package io.berth.simulation.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The code with one mistake in it, that the simulation has to find.
 *
 * @param name what the code does wrong.
 * @param breaks the rules of the protocol (1 to 49), or the promise of the contract, that it
 *     breaks.
 * @param file where, from the root of the project.
 * @param original text that is there once; how it is broken into lines does not matter.
 * @param replacement what is there instead.
 * @param caughtBy pattern in the text of the failure that is meant: the check that finds it.
 * @param history what to run in the build: soon caught.
 */
record Mutant(
        String name,
        String breaks,
        Path file,
        String original,
        String replacement,
        String caughtBy,
        History history) {
    private static final Path HEART =
            Path.of("cluster-node", "src", "main", "java", "io", "berth", "placement");
    private static final Path CLIENT =
            Path.of("client", "src", "main", "java", "io", "berth", "client", "protocol");
    private static final Path WORKER =
            Path.of(
                    "services",
                    "worker",
                    "src",
                    "main",
                    "java",
                    "io",
                    "berth",
                    "worker",
                    "protocol");

    /** A mistake in a class of the state machine. */
    static Mutant ofHeart(
            final String name,
            final String breaks,
            final String className,
            final String original,
            final String replacement,
            final String caughtBy,
            final History history) {
        return in(HEART, name, breaks, className, original, replacement, caughtBy, history);
    }

    /** A mistake in a class of the client's protocol. */
    static Mutant ofClient(
            final String name,
            final String breaks,
            final String className,
            final String original,
            final String replacement,
            final String caughtBy,
            final History history) {
        return in(CLIENT, name, breaks, className, original, replacement, caughtBy, history);
    }

    /** A mistake in a class of the worker's protocol. */
    static Mutant ofWorker(
            final String name,
            final String breaks,
            final String className,
            final String original,
            final String replacement,
            final String caughtBy,
            final History history) {
        return in(WORKER, name, breaks, className, original, replacement, caughtBy, history);
    }

    private static Mutant in(
            final Path folder,
            final String name,
            final String breaks,
            final String className,
            final String original,
            final String replacement,
            final String caughtBy,
            final History history) {
        final Path file = folder.resolve(className + ".java");
        return new Mutant(name, breaks, file, original, replacement, caughtBy, history);
    }

    /** Whether the check that is meant has found it. */
    boolean isMeant(final Finding finding) {
        return finding.isByChecker() && Pattern.compile(caughtBy).matcher(finding.text()).find();
    }

    /** Calls the simulation's static {@code run(seed)} until the check that is meant fails. */
    void requireCaught(final MutantCompiler compiler, final Class<?> simulation, final int seeds)
            throws Exception {
        final Method run =
                new MutantClassLoader(compiler.compile(this), getClass().getClassLoader())
                        .loadClass(simulation.getName())
                        .getMethod("run", long.class);
        String finding = "nothing";
        for (long seed = 1; seed <= seeds && !finding.contains(caughtBy); seed++) {
            try {
                run.invoke(null, seed);
            } catch (final InvocationTargetException failure) {
                final Throwable thrown = failure.getCause();
                finding = Objects.requireNonNullElse(thrown.getCause(), thrown).toString();
            }
        }
        assertTrue(finding.contains(caughtBy), this + " led to " + finding);
    }

    /** Name of the class that is mutated, without its package. */
    String className() {
        final String fileName = file.getFileName().toString();
        return fileName.substring(0, fileName.length() - ".java".length());
    }

    @Override
    public String toString() {
        return name + " [" + breaks + "]";
    }
}
