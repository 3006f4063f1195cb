package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.packaging.CodeCache;
import io.berth.storage.Sha256;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The derived files that one start asks for. Each is a hidden file at the top of the code, so it
 * arrives with the code's mount, is evicted with the code, and belongs to the code's tenant.
 */
final class DerivedFiles {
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
        new TreeMap<>(file.environment()).forEach((key, value) -> inputs.add(key + "=" + value));
        code.manifest().options().layers().forEach(layer -> inputs.add(layer.archive()));
        final String hash = Sha256.of(String.join("\0", inputs).getBytes(UTF_8));
        return ".berth-" + file.kind() + "-" + hash.substring(0, HASH_DIGITS);
    }
}
