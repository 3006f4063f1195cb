package io.berth.worker.runtime;

import io.berth.manifest.Layer;
import io.berth.packaging.RuntimeChoice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gives a Node function the cache of its modules, which {@code compiler.cjs} makes. */
final class NodeCache {
    /** Smaller zips hold too little code for a cache, so no compiler is started for them. */
    private static final long MIN_ZIP_BYTES = 32 << 10;

    private static final int MEMORY_MB = 512;

    /** The options that load no code, and change neither the search for modules nor its result. */
    private static final Pattern HARMLESS_OPTION =
            Pattern.compile(
                    "|--enable-source-maps|--(no|trace)-(warnings|deprecation)|--max[-_](old|semi)[-_]space[-_]size=\\d+");

    /** The variables that can put other code in Node's loader, or change what the loader does. */
    private static final List<String> OF_LOADER =
            List.of(
                    RuntimeChoice.WRAPPER,
                    "NODE_COMPILE_CACHE",
                    "NODE_PRESERVE_SYMLINKS",
                    "NODE_V8_COVERAGE");

    private NodeCache() {}

    /**
     * Names the cache in the function's environment if it exists, and otherwise asks for it.
     *
     * @param node the interpreter and its options. V8 accepts only code made with the same ones.
     */
    static void attach(final SandboxDraft site, final List<String> node) {
        if (zipBytes(site) < MIN_ZIP_BYTES || !hasPlainLoader(site)) {
            return;
        }
        final List<String> command = new ArrayList<>(node);
        command.add(site.runtimeRoot + "/compiler.cjs");
        command.add(site.manifest.handler());
        command.add(Integer.toString(site.spec.memoryMb()));
        command.add(site.layers == null ? "-" : site.layersRoot);
        command.add(site.defaultLayer == null ? "-" : site.defaultLayer.toString());
        final Map<String, String> environment = new HashMap<>();
        environment.put("NODE_OPTIONS", site.given("NODE_OPTIONS"));
        // The function's own path may lead to /tmp, where it can put other modules at any time.
        if (!site.manifest.environment().containsKey("NODE_PATH")) {
            environment.put("NODE_PATH", site.environment.get("NODE_PATH"));
        }
        final String cache =
                site.derived.find(new DerivedFile("node", command, environment, MEMORY_MB));
        if (cache != null) {
            site.environment.put("_BERTH_COMPILED", cache);
        }
    }

    private static long zipBytes(final SandboxDraft site) {
        return site.manifest.archiveBytes()
                + site.manifest.options().layers().stream().mapToLong(Layer::archiveBytes).sum();
    }

    /** An agent that patches the loader before the bootstrap does would not see cached modules. */
    private static boolean hasPlainLoader(final SandboxDraft site) {
        return OF_LOADER.stream().allMatch(variable -> site.given(variable).isBlank())
                && Stream.of(site.given("NODE_OPTIONS").split("\\s+"))
                        .allMatch(HARMLESS_OPTION.asMatchPredicate());
    }
}
