package io.berth.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Method;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/**
 * Keeps the logs of a test class that fails, in {@code target/test-logs/CLASS}. These are the logs
 * of every local cluster that was deleted while the class ran, and the {@code *.log} files in the
 * temporary directories of the failed tests. JUnit registers this extension for every test.
 */
public final class KeptLogs
        implements BeforeAllCallback, AfterEachCallback, AfterAllCallback, InvocationInterceptor {
    /** Names the directory into which a local cluster copies its logs before it is deleted. */
    public static final String DIRECTORY_PROPERTY = "io.berth.kept.logs";

    private static final Path ROOT = Path.of("target", "test-logs").toAbsolutePath();
    private static final int MAX_BYTES_PER_LOG = 4 << 20;
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(KeptLogs.class);

    /** Returns whether anything in the running test class has failed so far. */
    public static boolean hasFailed(final ExtensionContext context) {
        return folderOf(context).isKept || isFailure(context);
    }

    @Override
    public void beforeAll(final ExtensionContext context) throws IOException {
        // A nested class finds the folder of its outer class.
        if (folderOf(context) == null) {
            final Folder folder =
                    new Folder(ROOT.resolve(context.getRequiredTestClass().getName()));
            context.getStore(NAMESPACE).put(Folder.class, folder);
        }
    }

    @Override
    public void interceptBeforeAllMethod(
            final Invocation<Void> invocation,
            final ReflectiveInvocationContext<Method> method,
            final ExtensionContext context)
            throws Throwable {
        interceptTestMethod(invocation, method, context);
    }

    @Override
    public void interceptBeforeEachMethod(
            final Invocation<Void> invocation,
            final ReflectiveInvocationContext<Method> method,
            final ExtensionContext context)
            throws Throwable {
        interceptTestMethod(invocation, method, context);
    }

    @Override
    public void interceptTestTemplateMethod(
            final Invocation<Void> invocation,
            final ReflectiveInvocationContext<Method> method,
            final ExtensionContext context)
            throws Throwable {
        interceptTestMethod(invocation, method, context);
    }

    /** Notes the temporary directories that are arguments, because no callback can see them. */
    @Override
    public void interceptTestMethod(
            final Invocation<Void> invocation,
            final ReflectiveInvocationContext<Method> method,
            final ExtensionContext context)
            throws Throwable {
        for (int i = 0; i < method.getArguments().size(); i++) {
            if (method.getExecutable().getParameters()[i].isAnnotationPresent(TempDir.class)) {
                folderOf(context).arguments.add(method.getArguments().get(i));
            }
        }
        invocation.proceed();
    }

    @Override
    public void afterEach(final ExtensionContext context) throws IOException {
        keepIfFailed(context, context.getRequiredTestMethod().getName());
    }

    @Override
    public void afterAll(final ExtensionContext context) throws IOException {
        keepIfFailed(context, "class");
    }

    private static void keepIfFailed(final ExtensionContext context, final String name)
            throws IOException {
        if (!isFailure(context)) {
            return;
        }
        final Folder folder = folderOf(context);
        folder.isKept = true;
        final List<Object> directories = new ArrayList<>(folder.arguments);
        directories.addAll(
                AnnotationSupport.findAnnotatedFieldValues(
                        context.getRequiredTestClass(), TempDir.class));
        context.getTestInstances().stream()
                .flatMap(instances -> instances.getAllInstances().stream())
                .map(test -> AnnotationSupport.findAnnotatedFieldValues(test, TempDir.class))
                .forEach(directories::addAll);
        for (final Object directory : directories) {
            if (directory != null) {
                copyLogs(Path.of(directory.toString()), folder.path.resolve(name));
            }
        }
    }

    private static boolean isFailure(final ExtensionContext context) {
        return context.getExecutionException()
                .filter(thrown -> !(thrown instanceof TestAbortedException))
                .isPresent();
    }

    private static Folder folderOf(final ExtensionContext context) {
        return context.getStore(NAMESPACE).get(Folder.class, Folder.class);
    }

    private static void copyLogs(final Path from, final Path to) throws IOException {
        Files.walkFileTree(
                from,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(
                            final Path file, final BasicFileAttributes attributes) {
                        if (attributes.isRegularFile() && file.toString().endsWith(".log")) {
                            copyEnd(file, to.resolve(from.getParent().relativize(file)));
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(final Path file, final IOException ex) {
                        // The processes of the test may still create and delete files.
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    private static void copyEnd(final Path log, final Path copy) {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            final long length = file.length();
            final byte[] end = new byte[(int) Math.min(length, MAX_BYTES_PER_LOG)];
            file.seek(length - end.length);
            file.readFully(end);
            // Aeron and RocksDB also give this extension to binary files.
            if (new String(end, 0, Math.min(end.length, 64), UTF_8).indexOf(0) < 0) {
                Files.createDirectories(copy.getParent());
                Files.write(copy, end);
            }
        } catch (final IOException ex) {
            System.err.println("Cannot keep " + log + ": " + ex);
        }
    }

    /** The logs of one class. JUnit closes it after the class's own resources. */
    private static final class Folder implements AutoCloseable {
        private final Path path;
        private final List<Object> arguments = new CopyOnWriteArrayList<>();
        private volatile boolean isKept;

        Folder(final Path path) throws IOException {
            this.path = path;
            delete();
            System.setProperty(DIRECTORY_PROPERTY, path.toString());
        }

        @Override
        public void close() throws IOException {
            System.clearProperty(DIRECTORY_PROPERTY);
            if (!isKept) {
                delete();
            } else if (Files.exists(path)) {
                System.err.println("The logs of the failed test are in " + path);
            }
        }

        private void delete() throws IOException {
            if (Files.exists(path)) {
                try (Stream<Path> files = Files.walk(path)) {
                    for (final Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                        Files.delete(file);
                    }
                }
            }
        }
    }
}
