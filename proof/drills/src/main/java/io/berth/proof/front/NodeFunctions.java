package io.berth.proof.front;

import io.berth.catalog.Deployment;
import io.berth.client.FunctionSettings;
import io.berth.code.Archive;
import io.berth.code.CodeClient;
import io.berth.code.FunctionRuntime;
import io.berth.code.Manifest;
import io.berth.code.SourceTree;
import io.berth.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Stores the Node functions of benchmarks. */
final class NodeFunctions {
    private NodeFunctions() {}

    /** Stores the source as {@code index.js} in the scratch directory and in the cluster. */
    static FunctionSettings store(
            final LocalCluster cluster,
            final Path scratch,
            final FunctionSettings settings,
            final String source)
            throws IOException {
        final Path code = Files.writeString(scratch.resolve("index.js"), source);
        final Archive archive = new SourceTree(code).pack(scratch.resolve("code.zip"));
        return Deployment.store(
                new CodeClient(cluster.ingress(), () -> null),
                settings,
                new Manifest(
                        settings.tenant(),
                        FunctionRuntime.NODE,
                        archive.digest(),
                        archive.bytes(),
                        "index.handler",
                        Map.of(),
                        Map.of()),
                archive);
    }
}
