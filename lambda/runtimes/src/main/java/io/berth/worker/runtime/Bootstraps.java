package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.code.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes the files that Berth runs inside a sandbox, into one directory per interpreter. */
final class Bootstraps {
    /** The subdirectory with links to the interpreter under its usual names. */
    static final String LINKS = "bin";

    private static final String RESOURCES = "/io/berth/worker/process/";

    private Bootstraps() {}

    static void write(
            final ManagedRuntime runtime, final Interpreter interpreter, final Path directory)
            throws IOException {
        FileTrees.delete(directory); // it may be from another version of Berth
        Files.createDirectories(directory);
        runtime.writeBootstrap(interpreter, directory);
        link(runtime, interpreter.program(), directory.resolve(LINKS));
        makeReadable(directory);
    }

    /**
     * Links the names that the interpreter's own directory would not put first in PATH. For
     * example, {@code python3} beside {@code /usr/bin/python3.12} may be another version.
     */
    private static void link(final ManagedRuntime runtime, final Path program, final Path links)
            throws IOException {
        for (final String name : runtime.names()) {
            final Path beside = program.resolveSibling(name);
            if (isOfSystem(program)
                    || !Files.exists(beside)
                    || !Files.isSameFile(beside, program)) {
                Files.createSymbolicLink(Files.createDirectories(links).resolve(name), program);
            }
        }
    }

    static boolean isOfSystem(final Path program) {
        return LambdaEnvironment.SYSTEM_PROGRAMS.contains(program.getParent().toString());
    }

    /** Functions may run as another user. */
    static void makeReadable(final Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (final Path file : files.filter(one -> !Files.isSymbolicLink(one)).toList()) {
                Files.setPosixFilePermissions(
                        file,
                        PosixFilePermissions.fromString(
                                Files.isDirectory(file) ? "rwxr-xr-x" : "rw-r--r--"));
            }
        }
    }

    /** Copies the resources that a language's {@code files.txt} lists. */
    static void copyListed(final String language, final Path directory) throws IOException {
        final String names;
        try (InputStream list = open(RESOURCES + language + "/files.txt")) {
            names = new String(list.readAllBytes(), UTF_8);
        }
        for (final String name : names.lines().filter(line -> !line.isBlank()).toList()) {
            copy(RESOURCES + language + "/" + name, directory.resolve(name));
        }
    }

    static void copyClasses(final Path directory, final Class<?>... types) throws IOException {
        for (final String file : classFiles(types)) {
            copy("/" + file, directory.resolve(file));
        }
    }

    /** Writes the classes, with those nested in them, into a new jar. */
    static void packClasses(final Path jar, final Class<?>... types) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (final String file : classFiles(types)) {
                zip.putNextEntry(new ZipEntry(file));
                try (InputStream content = open("/" + file)) {
                    content.transferTo(zip);
                }
            }
        }
    }

    private static List<String> classFiles(final Class<?>... types) {
        return Stream.of(types)
                .flatMap(type -> Stream.of(type.getNestMembers()))
                .map(member -> member.getName().replace('.', '/') + ".class")
                .toList();
    }

    static void copy(final String resource, final Path file) throws IOException {
        try (InputStream content = open(resource)) {
            Files.createDirectories(file.getParent());
            Files.copy(content, file);
        }
    }

    private static InputStream open(final String resource) throws IOException {
        final InputStream content = Bootstraps.class.getResourceAsStream(resource);
        if (content == null) {
            throw new IOException("the worker's class path lacks " + resource);
        }
        return content;
    }

    /**
     * Sets the variable by which the bootstraps for Python and Node adapt, and which they remove.
     */
    static void describeFunction(final SandboxDraft site) {
        if (!site.manifest.options().runtimeName().isEmpty()) {
            site.environment.put("_BERTH_RUNTIME", site.manifest.options().runtimeName());
        }
    }
}
