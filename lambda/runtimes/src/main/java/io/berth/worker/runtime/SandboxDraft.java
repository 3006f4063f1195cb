package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.isolation.Launcher;
import io.berth.manifest.Manifest;
import io.berth.packaging.CodeCache;
import io.berth.packaging.ImagePaths;
import io.berth.programs.Subprocess;
import io.berth.storage.Sha256;
import io.berth.worker.sandbox.SandboxSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directories and environment of one sandbox while its start is prepared. A {@link Path} is on
 * the host, and a directory given as text is as the function sees it.
 */
final class SandboxDraft {
    private static final String TASK = "/var/task";
    private static final String OPT = "/opt";
    private static final String EXTENSIONS = "extensions";

    /** Memory that a JVM or Node needs in addition to its heap. */
    private static final int BESIDE_HEAP_MB = 64;

    /** Bounds the work and the warnings of a start. Layers can have far more files than this. */
    private static final int MAX_IN_EXTENSIONS = 100;

    final SandboxSpec spec;
    final Manifest manifest;
    final Path code;

    /** The function's merged layers, or null. */
    final Path layers;

    /** The operator's layer, which the function sees under the same path, or null. */
    final Path defaultLayer;

    final String taskRoot;
    final String layersRoot;
    final String runtimeRoot;

    /** Starts as the function's own variables. */
    final Map<String, String> environment;

    /** The files that speed up this function's starts. */
    final DerivedFiles derived;

    /** Receives lines for the function's log. */
    final Consumer<String> notes;

    /**
     * The directory of {@link FunctionTrust}, which the function sees under the same path, or null.
     */
    Path trusted;

    /**
     * @param bootstrap the directory of Berth's bootstrap, or null if the function has its own.
     */
    SandboxDraft(
            final SandboxSpec spec,
            final CodeCache.Code code,
            final Launcher launcher,
            final Path bootstrap,
            final Path defaultLayer,
            final Consumer<String> notes) {
        this.spec = spec;
        this.code = code.directory();
        this.defaultLayer = defaultLayer;
        this.notes = notes;
        manifest = code.manifest();
        layers = code.layers();
        taskRoot = launcher.codePath(this.code);
        derived = new DerivedFiles(code, taskRoot);
        layersRoot = launcher.layersPath(layers);
        environment = new HashMap<>(manifest.environment());
        if (bootstrap != null) {
            runtimeRoot = launcher.runtimePath(bootstrap);
        } else {
            runtimeRoot = isIsolated() ? "/var/runtime" : taskRoot;
        }
    }

    /** Returns whether the sandbox has a file system of its own, with Lambda's paths. */
    boolean isIsolated() {
        return taskRoot.equals(TASK);
    }

    /** Returns the function's own value of a variable, or an empty text. */
    String given(final String variable) {
        return manifest.environment().getOrDefault(variable, "");
    }

    int heapMb() {
        final int memoryMb = spec.memoryMb();
        return Math.max(memoryMb / 2, Math.min(memoryMb * 85 / 100, memoryMb - BESIDE_HEAP_MB));
    }

    /**
     * Returns the version that runs, then the one that the function names if it differs. Libraries
     * packed for that one often work on the other.
     */
    List<String> versions(final Interpreter interpreter) {
        return Stream.of(
                        interpreter.version(),
                        manifest.runtime().versionIn(manifest.options().runtimeName()))
                .filter(version -> !version.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns these directories under /opt. Without namespaces, /opt is the host's own. */
    List<String> inLayers(final List<String> directories) {
        return layers == null && !isIsolated()
                ? List.of()
                : directories.stream().map(directory -> layersRoot + "/" + directory).toList();
    }

    /** Returns those of the directories that the default layer has. */
    List<String> inDefaultLayer(final List<String> directories) {
        return defaultLayer == null
                ? List.of()
                : directories.stream()
                        .map(defaultLayer::resolve)
                        .filter(Files::isDirectory)
                        .map(Path::toString)
                        .toList();
    }

    /** Sets a search path, unless it is empty or the function sets it. */
    void searchPath(final String variable, final List<List<String>> parts) {
        final String path =
                parts.stream().flatMap(List::stream).distinct().collect(Collectors.joining(":"));
        if (!path.isEmpty()) {
            environment.putIfAbsent(variable, path);
        }
    }

    /**
     * Returns the programs in {@code extensions} of the layers. A function's replace the default's.
     */
    List<String> extensions() throws IOException, NoEntryPoint {
        final Map<String, String> byName = new TreeMap<>();
        if (defaultLayer != null) {
            addExtensions(defaultLayer.resolve(EXTENSIONS), defaultLayer.toString(), byName);
        }
        if (layers != null) {
            addExtensions(layers.resolve(EXTENSIONS), layersRoot, byName);
        }
        if (manifest.isImage()) {
            addExtensions(new ImagePaths(code).locate(OPT + "/" + EXTENSIONS), OPT, byName);
        }
        return new ArrayList<>(byName.values());
    }

    private void addExtensions(
            final Path directory, final String root, final Map<String, String> byName)
            throws IOException, NoEntryPoint {
        if (!Files.isDirectory(directory)) {
            return;
        }
        final List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.limit(MAX_IN_EXTENSIONS + 1).toList();
        }
        if (files.size() > MAX_IN_EXTENSIONS) {
            throw new NoEntryPoint(
                    "%s/extensions has more than %d files: keep only the extensions' programs there"
                            .formatted(root, MAX_IN_EXTENSIONS));
        }
        for (final Path file : files) {
            final String seen = root + "/extensions/" + file.getFileName();
            final Path program = manifest.isImage() ? new ImagePaths(code).locate(seen) : file;
            if (Subprocess.isProgram(program)) {
                byName.put(file.getFileName().toString(), seen);
            } else if (Files.isRegularFile(program)) {
                throw new NoEntryPoint(
                        "the extension "
                                + seen
                                + " is not executable: run chmod +x on it, or remove it");
            }
        }
    }

    /**
     * Returns the host's file for a path as a function names it in Lambda, or null if it lies
     * outside the code, the layers and the system's programs.
     */
    Path locate(final String named) {
        final Path path;
        try {
            path = Path.of(TASK).resolve(named).normalize();
        } catch (final InvalidPathException unencodable) {
            return null;
        }
        if (path.startsWith(TASK)) {
            return code.resolve(Path.of(TASK).relativize(path));
        }
        // A default layer under the host's /opt covers the function's layers there.
        if (defaultLayer != null && path.startsWith(defaultLayer)) {
            return path;
        }
        if (layers != null && path.startsWith(OPT)) {
            return layers.resolve(Path.of(OPT).relativize(path));
        }
        final boolean isVisible =
                !isIsolated() || path.startsWith("/usr") || path.startsWith("/bin");
        return isVisible ? path : null;
    }

    /** Returns the path under which the function sees a result of {@link #locate}. */
    String seen(final Path file) {
        if (file.startsWith(code)) {
            return taskRoot + "/" + code.relativize(file);
        }
        return layers != null && file.startsWith(layers)
                ? layersRoot + "/" + layers.relativize(file)
                : file.toString();
    }

    /**
     * The derived files that one start asks for. Each is a hidden file at the top of the code, so
     * it arrives with the code's mount, is evicted with the code, and belongs to the code's tenant.
     */
    static final class DerivedFiles {
        private static final int HASH_DIGITS = 32;

        private final CodeCache.Code code;
        private final String taskRoot;
        private final Map<String, DerivedFile> missing = new HashMap<>();

        DerivedFiles(final CodeCache.Code code, final String taskRoot) {
            this.code = code;
            this.taskRoot = taskRoot;
        }

        /** Returns the file's path as the function sees it, or null if it has yet to be made. */
        String find(final DerivedFile file) {
            final String name = nameOf(file);
            if (code.hasDerived(name)) {
                return taskRoot + "/" + name;
            }
            missing.put(name, file);
            return null;
        }

        /** Returns the files that were not found, by name. */
        Map<String, DerivedFile> missing() {
            return Map.copyOf(missing);
        }

        /** Functions that share a zip share a file only if it is made from the same inputs. */
        private String nameOf(final DerivedFile file) {
            final List<String> inputs = new ArrayList<>(file.command());
            new TreeMap<>(file.environment())
                    .forEach((key, value) -> inputs.add(key + "=" + value));
            code.manifest().options().layers().forEach(layer -> inputs.add(layer.archive()));
            final String hash = Sha256.of(String.join("\0", inputs).getBytes(UTF_8));
            return ".berth-" + file.kind() + "-" + hash.substring(0, HASH_DIGITS);
        }
    }
}
