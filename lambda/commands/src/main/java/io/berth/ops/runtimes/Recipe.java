package io.berth.ops.runtimes;

import io.berth.code.BadCode;
import io.berth.errors.UserError;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.layers.Installer;
import io.berth.ops.layers.NodeSdk;
import io.berth.worker.runtime.InstalledRuntimes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * How to install one version of a runtime with the AWS SDK.
 *
 * @param version the version as {@link FunctionRuntime#versionIn} gives it.
 */
record Recipe(FunctionRuntime runtime, String version) {
    /** Sandboxes cannot write bytecode. Packages may have files that do not compile. */
    private static final String FINISH_PYTHON =
            """
            import compileall, platform, ssl, sysconfig, boto3
            compileall.compile_dir(sysconfig.get_path("stdlib"), quiet=2)
            print(f"Python {platform.python_version()}, boto3 {boto3.__version__}")
            """;

    private static final String FINISH_NODE =
            """
            const versions = process.argv.slice(1).map((sdk) => (require(sdk), require(`${sdk}/package.json`).version));
            console.log(`Node ${process.versions.node}, AWS SDK ${versions.join(" and ")}`);
            """;

    /** Parses a runtime's name. A version that is too old for Berth gives the nearest. */
    static Recipe parse(final String name, final Consumer<String> notes) {
        final String rule =
                "RUNTIME must be a version of Python, Node or Java, such as python3.13, nodejs22.x or java21, not '"
                        + name
                        + "'";
        final FunctionRuntime runtime;
        try {
            runtime = FunctionRuntime.parse(name);
        } catch (final BadCode other) {
            throw new UserError(rule, other);
        }
        final String asked = runtime.versionIn(name);
        if (!runtime.isInstallable() || asked.isEmpty()) {
            throw new UserError(rule);
        }
        final Recipe recipe = new Recipe(runtime, runtime.nearestSupported(asked));
        if (!recipe.version.equals(asked)) {
            notes.accept(
                    "Berth runs functions for %s on %s"
                            .formatted(runtime.nameOf(asked), recipe.name()));
        }
        return recipe;
    }

    String name() {
        return runtime.nameOf(version);
    }

    /**
     * Installs into a directory that does not exist, and runs the result.
     *
     * @param further more packages: npm's for Node, and otherwise conda-forge's.
     * @return a line with the exact versions.
     */
    String install(
            final Conda conda,
            final Path home,
            final List<String> further,
            final Consumer<String> progress)
            throws IOException {
        final Path program = InstalledRuntimes.programIn(home, runtime);
        progress.accept("installing " + name() + " from conda-forge ...");
        if (runtime == FunctionRuntime.NODE) {
            conda.create(home, List.of("nodejs=" + version));
            progress.accept("installing the AWS SDK from npm ...");
            return addNodeSdk(program, home, further);
        }
        if (runtime == FunctionRuntime.PYTHON) {
            conda.create(
                    home,
                    Stream.concat(Stream.of("python=" + version, "boto3"), further.stream())
                            .toList());
            return new Installer(List.of(program, "-I", "-W", "ignore", "-c", FINISH_PYTHON))
                    .run("");
        }
        conda.create(
                home, Stream.concat(Stream.of("openjdk=" + version), further.stream()).toList());
        // Without the archive of its own classes, each start of a JVM takes longer.
        new Installer(List.of(program, "-Xshare:dump")).run("");
        return new Installer(List.of(program, "-fullversion"))
                .run("")
                .replaceFirst(".*?\"([\\d._]+).*", "OpenJDK $1");
    }

    private String addNodeSdk(final Path node, final Path home, final List<String> further)
            throws IOException {
        final Path sdk = home.resolve(InstalledRuntimes.NODE_SDK);
        NodeSdk.install(node, sdk, further);
        final Installer finish =
                new Installer(
                        List.of(
                                node,
                                "--no-warnings",
                                "-e",
                                FINISH_NODE,
                                sdk.resolve("node_modules/@aws-sdk/client-s3")));
        // The oldest version also runs the functions for older ones.
        if (version.equals(runtime.nearestSupported("0"))) {
            final Path old = home.resolve(InstalledRuntimes.OLD_NODE_SDK);
            NodeSdk.installOld(node, old);
            finish.with(List.of(old.resolve("node_modules/aws-sdk")));
        }
        return finish.run("");
    }
}
