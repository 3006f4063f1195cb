package io.berth.worker.sandbox;

import io.berth.wire.CodeContent;
import io.berth.worker.function.FunctionHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The location of an in-process handler, written as {@code path.jar#com.example.MyHandler}.
 *
 * @param jar the jar's path as written.
 * @param className the class that implements {@link FunctionHandler}.
 * @param content the jar's expected {@link CodeContent} digest, or empty to accept any.
 */
record HandlerCode(String jar, String className, String content) {
    /** Caches each jar's digest, so that the jar is not read at every sandbox start. */
    private static final Map<Path, Known> CONTENTS = new ConcurrentHashMap<>();

    /**
     * @throws IllegalArgumentException if the code string is malformed.
     */
    static HandlerCode parse(final String code) {
        final String bare = CodeContent.without(code);
        final int hash = bare.lastIndexOf('#');
        if (hash <= 0 || hash == bare.length() - 1) {
            throw new IllegalArgumentException(
                    "code '" + code + "' is not of the form path.jar#ClassName");
        }
        return new HandlerCode(
                bare.substring(0, hash), bare.substring(hash + 1), CodeContent.in(code));
    }

    /** Returns whether this host has the jar, with the deployed content. */
    boolean isIn(final Path directory) throws IOException {
        final Path path = directory.resolve(jar);
        return Files.isRegularFile(path)
                && Files.isReadable(path)
                && content.equals(contentOf(path));
    }

    /** Returns the jar on this host. {@code directory} is the base of a relative path. */
    Path in(final Path directory) throws IOException {
        final Path path = directory.resolve(jar);
        if (!Files.isReadable(path)) {
            throw new IllegalArgumentException("jar " + path + " is not there or not readable");
        }
        if (!content.isEmpty() && !content.equals(contentOf(path))) {
            throw new IllegalArgumentException(
                    "jar "
                            + path
                            + " has changed since this version was deployed: run 'berth functions"
                            + " create' to deploy it again");
        }
        return path;
    }

    private static String contentOf(final Path path) throws IOException {
        final BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
        final String stamp = file.lastModifiedTime() + " " + file.size() + " " + file.fileKey();
        Known known = CONTENTS.get(path);
        if (known == null || !known.stamp.equals(stamp)) {
            known = new Known(stamp, CodeContent.of(path));
            CONTENTS.put(path, known);
        }
        return known.content;
    }

    FunctionHandler newHandler(final ClassLoader loader) throws Exception {
        final Class<?> type = Class.forName(className, true, loader);
        if (!FunctionHandler.class.isAssignableFrom(type)) {
            throw new IllegalArgumentException(
                    className + " does not implement " + FunctionHandler.class.getName());
        }
        return (FunctionHandler) type.getDeclaredConstructor().newInstance();
    }

    /** A jar's digest, valid while its modification time, size and file key match the stamp. */
    private record Known(String stamp, String content) {}
}
