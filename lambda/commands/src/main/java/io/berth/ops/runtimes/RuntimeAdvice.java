package io.berth.ops.runtimes;

import io.berth.code.BadCode;
import io.berth.config.ProcessProperties;
import io.berth.control.AnyNode;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.layers.NodeSdk;
import io.berth.packaging.Archive;
import io.berth.requests.RuntimeInventory;
import io.berth.worker.runtime.InventoryRoute;
import io.berth.worker.runtime.RuntimeSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Compares what functions need with what workers have, and words the command that closes each gap.
 * It never fails: what cannot be found out causes no warning.
 */
public final class RuntimeAdvice {
    private static final int MAX_NAMED = 3;

    private final Supplier<RuntimeInventory> source;
    private final String subject;
    private final Map<List<Object>, SortedSet<String>> importsByCode = new HashMap<>();
    private final SortedMap<String, Gap> gaps = new TreeMap<>();
    private RuntimeInventory inventory;

    /** What workers lack of one version. */
    private static final class Gap {
        final SortedSet<String> functions = new TreeSet<>();
        final SortedSet<String> modules = new TreeSet<>();
        final SortedSet<String> packages = new TreeSet<>();
        boolean lacksVersion;
    }

    RuntimeAdvice(final Supplier<RuntimeInventory> source, final String subject) {
        this.source = source;
        this.subject = subject;
    }

    /** Returns advice on a cluster's workers, which are asked at most once. */
    public static RuntimeAdvice ofCluster(final AnyNode nodes, final String tenant) {
        return new RuntimeAdvice(() -> RuntimeInventory.ask(nodes, tenant), "workers lack");
    }

    /** Returns advice on the workers that a local cluster would have. */
    public static RuntimeAdvice ofThisHost() {
        return new RuntimeAdvice(
                () ->
                        InventoryRoute.of(
                                RuntimeSettings.read(
                                        new ProcessProperties(
                                                new Properties(), Map.of(), new Properties()))),
                "this host lacks");
    }

    /**
     * Checks a function's version and its imports of the SDK.
     *
     * @param runtimeName a runtime's name, with or without a version.
     * @param code the function's zip and then those of its layers, or empty if any is unknown.
     */
    public void check(final String function, final String runtimeName, final List<Archive> code) {
        check(function, runtimeName, code, true);
    }

    /** Like {@link #check}, for a caller that is told of a missing version anyway. */
    public void checkImports(
            final String function, final String runtimeName, final List<Archive> code) {
        check(function, runtimeName, code, false);
    }

    private void check(
            final String function,
            final String runtimeName,
            final List<Archive> code,
            final boolean namesVersion) {
        final FunctionRuntime runtime;
        final SortedSet<String> imports;
        try {
            runtime = FunctionRuntime.parse(runtimeName);
            imports = unpackedImports(runtime, code);
        } catch (final IOException | BadCode reportedElsewhere) {
            return;
        }
        final String asked = runtime.versionIn(runtimeName);
        if (!runtime.isInstallable() || imports.isEmpty() && (asked.isEmpty() || !namesVersion)) {
            return;
        }
        if (inventory == null) {
            inventory = source.get();
        }
        final String nearest = runtime.nearestSupported(asked);
        final boolean isTooOld = !nearest.equals(asked);
        final List<RuntimeInventory.Entry> fitting =
                inventory.interpreters().stream()
                        .filter(
                                one ->
                                        asked.isEmpty()
                                                ? one.usual()
                                                        && one.name().startsWith(runtime.family())
                                                : one.name().equals(runtime.nameOf(nearest)))
                        .filter(one -> one.installed() || !isTooOld)
                        .toList();
        if (isTooOld) {
            imports.remove("aws-sdk"); // The installation has it for such functions.
        }
        if (fitting.isEmpty() && !asked.isEmpty() && inventory.complete()) {
            final Gap gap = add(runtime.nameOf(nearest), function, imports);
            gap.lacksVersion = true;
        }
        for (final RuntimeInventory.Entry one : fitting) {
            final List<String> missing =
                    imports.stream().filter(module -> !one.sdk().contains(module)).toList();
            if (!missing.isEmpty()) {
                add(one.name(), function, imports).modules.addAll(missing);
            }
        }
    }

    private SortedSet<String> unpackedImports(
            final FunctionRuntime runtime, final List<Archive> code) throws IOException {
        final List<Object> key = List.of(runtime, code.stream().map(Archive::digest).toList());
        if (!importsByCode.containsKey(key)) {
            final SortedSet<String> imports =
                    code.isEmpty() ? new TreeSet<>() : SdkImports.in(code.get(0), runtime);
            imports.removeIf(module -> SdkImports.isPacked(module, code));
            importsByCode.put(key, imports);
        }
        return new TreeSet<>(importsByCode.get(key));
    }

    private Gap add(final String name, final String function, final SortedSet<String> imports) {
        final Gap gap = gaps.computeIfAbsent(name, none -> new Gap());
        gap.functions.add(function);
        imports.stream()
                .filter(
                        module ->
                                !module.equals(SdkImports.BOTO)
                                        && !NodeSdk.PACKAGES.contains(module))
                .forEach(gap.packages::add);
        return gap;
    }

    /** Returns one sentence for each version, in lower case and without a final period. */
    public List<String> warnings() {
        final List<String> warnings = new ArrayList<>();
        gaps.forEach(
                (name, gap) ->
                        warnings.add(
                                "%s %s (needed by %s): run '%s' on each worker's host"
                                        .formatted(
                                                subject,
                                                gap.lacksVersion
                                                        ? name
                                                        : some(gap.modules) + " for " + name,
                                                some(gap.functions),
                                                command(name, gap))));
        return warnings;
    }

    private static String command(final String name, final Gap gap) {
        final StringBuilder command = new StringBuilder("berth runtimes install " + name);
        gap.packages.forEach(one -> command.append(" --package ").append(one));
        return command.toString();
    }

    private static String some(final SortedSet<String> names) {
        return String.join(", ", names.stream().limit(MAX_NAMED).toList())
                + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
    }
}
