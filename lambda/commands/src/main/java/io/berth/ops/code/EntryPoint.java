package io.berth.ops.code;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import io.berth.packaging.Archive;
import java.util.Collection;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A function's runtime and handler. Either is null while it is unknown. */
public record EntryPoint(FunctionRuntime runtime, String handler) {
    /** Returns the options that select a manifest's handler and runtime, with its version. */
    public static String optionsOf(final Manifest manifest) {
        final String named = manifest.options().runtimeName();
        return options(named.isEmpty() ? manifest.runtime().text() : named, manifest.handler());
    }

    private static String options(final String runtime, final String handler) {
        return "--runtime " + runtime + (handler.isEmpty() ? "" : " --handler " + handler);
    }

    /** Returns whether the handler's file is among these file names. */
    public boolean isIn(final Collection<String> names) {
        if (runtime == null) {
            return Stream.of(FunctionRuntime.values())
                    .anyMatch(any -> new EntryPoint(any, handler).isIn(names));
        }
        return files().anyMatch(names::contains);
    }

    /** Returns the files in which the runtime looks for the handler. */
    public Stream<String> files() {
        return switch (runtime) {
            case PROVIDED -> Stream.of(Archive.BOOTSTRAP);
            case IMAGE -> Stream.empty();
            case GO -> Stream.of(handler.replaceFirst("^\\./", ""));
            case RUBY -> Stream.of(handler.replaceFirst("\\..*", "") + ".rb");
            case JAVA, HANDLER ->
                    Stream.of(handler.replaceFirst("::.*", "").replace('.', '/') + ".class");
            case PYTHON ->
                    Stream.of(".py", ".pyc", "/__init__.py")
                            .map(handler.replaceFirst("\\.[^.]*$", "").replace('.', '/')::concat);
            // Try each dot as the separator: both file name and export may contain dots.
            case NODE ->
                    IntStream.range(1, handler.length())
                            .filter(i -> handler.charAt(i) == '.')
                            .mapToObj(i -> handler.substring(0, i).replaceFirst("^\\./", ""))
                            .flatMap(
                                    stem ->
                                            Stream.of(".js", ".mjs", ".cjs", "/index.js")
                                                    .map(stem::concat));
        };
    }

    @Override
    public String toString() {
        return options(runtime.text(), handler);
    }
}
