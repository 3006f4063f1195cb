package io.berth.ops.apps;

import io.berth.deploy.AppCluster;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.runtimes.RuntimeAdvice;
import io.berth.packaging.OtherRuntime;
import io.berth.requests.RuntimeInventory;
import io.berth.templates.Application;
import io.berth.templates.FunctionSpec;
import java.util.ArrayList;
import java.util.List;

/** Finds the interpreters and SDKs that a plan needs and workers lack. */
final class RuntimeNeeds {
    private RuntimeNeeds() {}

    /**
     * Returns warnings with the commands that install them.
     *
     * @param cluster null if the plan is not compared with a cluster.
     * @param isLocal whether this host would then run the functions.
     * @param namesVersions false if each function's deployment will warn about its version anyway.
     */
    static List<String> of(
            final Application application,
            final CodePacks packs,
            final AppCluster cluster,
            final boolean isLocal,
            final boolean namesVersions) {
        if (cluster == null && !isLocal) {
            return List.of();
        }
        final RuntimeAdvice advice =
                cluster == null
                        ? RuntimeAdvice.ofThisHost()
                        : RuntimeAdvice.ofCluster(cluster.catalog.nodes, cluster.tenant);
        for (final FunctionSpec one : application.functions()) {
            if (namesVersions && !OtherRuntime.isAllowedBy(one.environment())) {
                advice.check(one.name(), one.runtime(), packs.archivesOf(one));
            } else {
                advice.checkImports(one.name(), one.runtime(), packs.archivesOf(one));
            }
        }
        return advice.warnings();
    }

    /** Returns an obstacle for each function whose version no worker has. */
    static List<String> obstacles(final Application application, final AppCluster cluster) {
        final List<FunctionSpec> strict =
                application.functions().stream()
                        .filter(
                                one ->
                                        !one.isImage()
                                                && !OtherRuntime.isAllowedBy(one.environment()))
                        .toList();
        if (strict.isEmpty() || !application.missing().isEmpty()) {
            return List.of();
        }
        final RuntimeInventory workers =
                RuntimeInventory.ask(cluster.catalog.nodes, cluster.tenant);
        final List<String> obstacles = new ArrayList<>();
        for (final FunctionSpec one : strict) {
            OtherRuntime.refusalAmong(
                            workers, FunctionRuntime.parse(one.runtime()), one.runtime(), "")
                    .ifPresent(
                            reason ->
                                    obstacles.add(
                                            "%s: function %s: %s"
                                                    .formatted(
                                                            one.position(), one.name(), reason)));
        }
        return obstacles;
    }
}
