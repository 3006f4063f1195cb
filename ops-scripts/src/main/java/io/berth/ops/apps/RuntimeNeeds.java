package io.berth.ops.apps;

import io.berth.deploy.AppCluster;
import io.berth.ops.runtimes.RuntimeAdvice;
import io.berth.templates.Application;
import io.berth.templates.FunctionSpec;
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
            if (namesVersions) {
                advice.check(one.name(), one.runtime(), packs.archivesOf(one));
            } else {
                advice.checkImports(one.name(), one.runtime(), packs.archivesOf(one));
            }
        }
        return advice.warnings();
    }
}
