package io.berth.ops.layers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.code.FileTrees;
import io.berth.manifest.FunctionRuntime;
import io.berth.worker.runtime.DefaultLayers;
import io.berth.worker.runtime.Interpreter;
import io.berth.worker.runtime.Offer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds the default layer of one runtime with the AWS SDK.
 *
 * @param version the version that the layer is for, or empty for all.
 */
record SdkLayer(FunctionRuntime runtime, String version, Offer offer) {
    static final List<FunctionRuntime> RUNTIMES =
            List.of(FunctionRuntime.PYTHON, FunctionRuntime.NODE, FunctionRuntime.RUBY);

    /** The SDK for Ruby has a gem for each of over 400 services. */
    private static final List<String> RUBY_SERVICES =
            List.of(
                    "dynamodb",
                    "eventbridge",
                    "kinesis",
                    "kms",
                    "lambda",
                    "s3",
                    "secretsmanager",
                    "sns",
                    "sqs",
                    "ssm",
                    "states");

    private static final Pattern BOTO_VERSION =
            Pattern.compile("__version__ = ['\"](1\\.(\\d{1,4})[.\\d]*)");

    /** The minor version from which boto3 reads {@code AWS_ENDPOINT_URL}. */
    private static final int FIRST_BOTO_WITH_ENDPOINTS = 28;

    private static final String COPY_BOTO =
            """
            import glob, importlib.util, os, shutil, sys
            names = ["boto3", "botocore", "s3transfer", "jmespath", "dateutil", "urllib3", "six"]
            # Debian's botocore imports requests, which the original does not need.
            if all(map(importlib.util.find_spec, names)): import boto3
            names += [name for name in ("requests", "certifi", "idna", "chardet", "charset_normalizer") if name in sys.modules]
            for name in names:
                spec = importlib.util.find_spec(name)
                if spec is None: sys.exit(sys.executable + " has no module " + name)
                path = os.path.dirname(spec.origin) if spec.submodule_search_locations else spec.origin
                metadata = glob.glob(glob.escape(os.path.dirname(path)) + "/*-info")
                for source in [path] + [one for one in metadata if os.path.basename(one).startswith((name + "-", "python_" + name + "-"))]:
                    target = os.path.join(sys.argv[1], os.path.basename(source))
                    if os.path.isfile(source): shutil.copy2(source, target)
                    else: shutil.copytree(source, target, ignore=shutil.ignore_patterns("__pycache__"), ignore_dangling_symlinks=True)
            """;

    String name() {
        return DefaultLayers.nameOf(runtime, version);
    }

    /**
     * Builds the layer beside its place and then swaps it in, so a failure changes nothing.
     *
     * @param source the Python from which to copy boto3, or null to download it.
     * @param allowsOldSdk whether a boto3 that ignores the endpoint variables is installed.
     * @return the layer's directory.
     */
    Path build(
            final Path root,
            final List<String> packages,
            final String source,
            final boolean allowsOldSdk)
            throws IOException {
        final Interpreter interpreter = offer.find(runtime, version);
        ReadableFiles.createDirectories(root);
        final Path draft = Files.createTempDirectory(root, "." + name() + "-");
        try {
            if (runtime == FunctionRuntime.PYTHON) {
                python(
                        interpreter,
                        Files.createDirectory(draft.resolve("python")),
                        packages,
                        source);
            } else if (runtime == FunctionRuntime.NODE) {
                NodeSdk.install(interpreter.program(), draft.resolve("nodejs"), packages);
            } else {
                ruby(
                        interpreter,
                        draft.resolve("ruby/gems/" + interpreter.version() + ".0"),
                        packages);
            }
            if (!allowsOldSdk) {
                checkEndpoints(draft);
            }
            ReadableFiles.openUp(draft);
            final Path layer = root.resolve(name());
            // Running sandboxes may still use the former layer, so it stays until the next build.
            if (Files.exists(layer, LinkOption.NOFOLLOW_LINKS)) {
                final Path former = root.resolve("." + name() + ".former");
                FileTrees.delete(former);
                Files.move(layer, former);
            }
            return Files.move(draft, layer);
        } finally {
            FileTrees.delete(draft);
        }
    }

    /** Refuses a boto3 that would send the data of all tenants' functions to AWS. */
    static void checkEndpoints(final Path layer) throws IOException {
        final Path module = layer.resolve("python/boto3/__init__.py");
        final Matcher version =
                BOTO_VERSION.matcher(
                        Files.isRegularFile(module) ? Files.readString(module, ISO_8859_1) : "");
        if (version.find() && Integer.parseInt(version.group(2)) < FIRST_BOTO_WITH_ENDPOINTS) {
            throw new IOException(
                    "boto3 %s ignores AWS_ENDPOINT_URL, so functions would send their requests to AWS: use boto3 1.%d or newer, or give --allow-old-sdk"
                            .formatted(version.group(1), FIRST_BOTO_WITH_ENDPOINTS));
        }
    }

    private void python(
            final Interpreter interpreter,
            final Path target,
            final List<String> packages,
            final String source)
            throws IOException {
        if (source == null) {
            run(
                    List.of(
                            interpreter.program(),
                            "-m",
                            "pip",
                            "install",
                            "--quiet",
                            "--disable-pip-version-check",
                            "--no-compile",
                            "--target",
                            target,
                            "boto3"),
                    packages,
                    "; without pip or a package index, use --copy-from with a Python that has boto3");
        } else {
            run(List.of(source, "-Bc", COPY_BOTO, target), List.of(), "");
        }
        // Sandboxes cannot write bytecode, and compiling boto3 would cost each start a second.
        for (final String one : version.isEmpty() ? offer.versions().keySet() : List.of(version)) {
            try {
                run(
                        List.of(
                                offer.find(runtime, one).program(),
                                "-I",
                                "-m",
                                "compileall",
                                "-qq",
                                target),
                        List.of(),
                        "");
            } catch (final InterruptedIOException interrupted) {
                throw interrupted;
            } catch (final IOException ignored) {
                // Packages often contain files that some version cannot compile and never imports.
            }
        }
    }

    private static void ruby(
            final Interpreter interpreter, final Path target, final List<String> packages)
            throws IOException {
        final List<Object> command =
                new ArrayList<>(
                        List.of(
                                interpreter.program(),
                                "-rrubygems/gem_runner",
                                "-e",
                                "Gem::GemRunner.new.run(ARGV)",
                                "install",
                                "--no-document",
                                "--install-dir",
                                target));
        RUBY_SERVICES.stream().map("aws-sdk-"::concat).forEach(command::add);
        run(command, packages, "");
    }

    private static void run(
            final List<Object> command, final List<String> packages, final String advice)
            throws IOException {
        new Installer(command).with(packages).run(advice);
    }
}
