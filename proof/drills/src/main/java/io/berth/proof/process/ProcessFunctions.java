package io.berth.proof.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.client.FunctionSettings;
import io.berth.code.CodeClient;
import io.berth.errors.Failure;
import io.berth.functions.Deployment;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import io.berth.ops.local.LocalCluster;
import io.berth.packaging.Archive;
import io.berth.packaging.RuntimeChoice;
import io.berth.packaging.SourceTree;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.load.EchoScript;
import io.berth.proof.soak.ScriptStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Gives the functions of drills and measurements code that runs in a process. */
public final class ProcessFunctions implements ScriptStore {
    @Override
    public FunctionSettings store(
            final LocalCluster cluster, final FunctionSettings function, final EchoScript script) {
        return script(cluster, function, FunctionRuntime.valueOf(script.name()), script.source());
    }

    /** Returns a variant of the drill in which each sandbox is a process. */
    public static Drill inProcesses(final Drill drill) {
        return new Drill(
                drill.name(),
                drill.summary(),
                () -> missingPython().or(drill.obstacle()),
                ctx -> {
                    ctx.deployWith(
                            function ->
                                    script(
                                            ctx.cluster(),
                                            function,
                                            FunctionRuntime.PROVIDED,
                                            Archive.BOOTSTRAP,
                                            synthetic()));
                    drill.body().accept(ctx);
                });
    }

    /** Returns why Python functions cannot run on this machine, or empty if they can. */
    public static Optional<String> missingPython() {
        return Files.isExecutable(Path.of("/usr/bin/python3"))
                ? Optional.empty()
                : Optional.of("/usr/bin/python3 is not installed");
    }

    private static String synthetic() {
        try (InputStream source =
                ProcessFunctions.class.getResourceAsStream("/functions/synthetic.py")) {
            return new String(source.readAllBytes(), UTF_8);
        } catch (final IOException problem) {
            throw new UncheckedIOException(problem);
        }
    }

    /** Stores a Node script as app.js or a Python script as app.py, and returns the settings. */
    public static FunctionSettings script(
            final LocalCluster cluster,
            final FunctionSettings function,
            final FunctionRuntime runtime,
            final String source) {
        final String file = runtime == FunctionRuntime.NODE ? "app.js" : "app.py";
        return script(cluster, function, runtime, file, source);
    }

    /**
     * Stores a one-file script with the handler {@code app.handler}, and returns the function's
     * settings with that code.
     */
    public static FunctionSettings script(
            final LocalCluster cluster,
            final FunctionSettings function,
            final FunctionRuntime runtime,
            final String file,
            final String source) {
        try {
            final Path written = Files.writeString(cluster.directory().resolve(file), source);
            return store(
                    cluster,
                    function,
                    runtime,
                    "app.handler",
                    new SourceTree(written).pack(cluster.directory().resolve("code.zip")));
        } catch (final IOException problem) {
            throw new Failure("cannot deploy " + file + ": " + problem.getMessage(), problem);
        }
    }

    /** Stores a single Java handler class to run in its own process, and returns the settings. */
    public static FunctionSettings isolated(
            final LocalCluster cluster, final FunctionSettings function, final Class<?> handler) {
        final Path jar = cluster.directory().resolve("isolated.jar");
        FunctionJar.write(jar, handler);
        try {
            return store(
                    cluster, function, FunctionRuntime.HANDLER, handler.getName(), Archive.of(jar));
        } catch (final IOException problem) {
            throw new Failure("cannot deploy " + jar + ": " + problem.getMessage(), problem);
        }
    }

    private static FunctionSettings store(
            final LocalCluster cluster,
            final FunctionSettings function,
            final FunctionRuntime runtime,
            final String handler,
            final Archive archive)
            throws IOException {
        final Manifest manifest =
                new Manifest(
                        function.tenant(),
                        runtime,
                        archive.digest(),
                        archive.bytes(),
                        handler,
                        Map.of(),
                        Map.of());
        return Deployment.store(
                new CodeClient(cluster.ingress(), cluster.handle()::identity),
                function,
                manifest,
                archive,
                RuntimeChoice.among(function.labels(), manifest, List.of()));
    }
}
