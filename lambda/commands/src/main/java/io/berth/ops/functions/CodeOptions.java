package io.berth.ops.functions;

import io.berth.aws.FunctionName;
import io.berth.build.BuildRequest;
import io.berth.build.Builder;
import io.berth.catalog.Catalog;
import io.berth.deploy.Step;
import io.berth.functions.DeclaredOptions;
import io.berth.functions.FunctionDefinition;
import io.berth.functions.LambdaCatalog;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.SecretReference;
import io.berth.ops.cli.Checks;
import io.berth.ops.code.EntryPoint;
import io.berth.ops.code.EnvFile;
import io.berth.ops.code.SandboxFlags;
import io.berth.ops.command.SettingOptions;
import io.berth.templates.BuildSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The runtime, environment and sandbox options of a function that runs in a separate process. */
final class CodeOptions extends SettingOptions {
    @Option(
            names = "--runtime",
            paramLabel = "NAME",
            description =
                    "python, node, java, ruby, go1.x, or provided for code with an executable 'bootstrap'. A name with a version, such as python3.12, selects that version (default: detected in the code).")
    private String runtime;

    @Option(
            names = "--env",
            paramLabel = "NAME=VALUE",
            description = "Set an environment variable; repeatable.")
    private List<String> variables;

    @Option(
            names = "--env-file",
            paramLabel = "FILE",
            description =
                    "Read environment variables from lines of NAME=VALUE; repeatable. --env overrides them.")
    private List<Path> files;

    @Option(
            names = "--secret",
            paramLabel = "VARIABLE=NAME",
            description =
                    "Set a variable to the secret NAME, or with NAME:KEY to one key of a secret in JSON; repeatable. See 'berth secrets'.")
    private List<String> secrets;

    @Option(
            names = "--unset-env",
            paramLabel = "NAME",
            description = "Remove an environment variable; repeatable.")
    private List<String> unset;

    @Option(
            names = "--isolated",
            description = "Run the jar of --handler JAR#CLASS in a separate process.")
    private Boolean isolated;

    @Option(
            names = "--dead-letter-queue",
            paramLabel = "ARN",
            description = "The SQS queue that gets the payload of each failed event; '' for none.")
    private String deadLetterQueue;

    @Option(
            names = "--tenant-isolation",
            description =
                    "Require a tenant ID in each call, and never let a sandbox serve two IDs. It is fixed when the function is created.")
    private Boolean tenantIsolation;

    @Mixin private SandboxFlags sandbox;

    /** The variables read from pipes, cached because an update may be retried. */
    private final Map<Path, Map<String, String>> piped = new HashMap<>();

    /** Returns the runtime, or null if the option was not given. */
    FunctionRuntime runtime() {
        return runtime == null ? null : FunctionRuntime.parse(runtime);
    }

    /** Describes code to the builder. {@code handler} is null if it is to be detected. */
    BuildRequest buildRequest(final Path code, final String handler) {
        final String version = runtime == null ? "" : FunctionRuntime.nameWithVersion(runtime);
        return new BuildRequest(
                code,
                runtime == null || !version.isEmpty() ? version : runtime().text(),
                given(handler, ""),
                handler == null
                        ? List.of()
                        : Stream.of(FunctionRuntime.values())
                                .filter(one -> runtime == null || one == runtime())
                                .flatMap(one -> new EntryPoint(one, handler).files())
                                .toList(),
                BuildSettings.INFERRED,
                null,
                Set.of(),
                layers() != null && !layers().isEmpty(),
                sandbox.architecture().orElse(Builder.ownArchitecture()));
    }

    /** Sets the secrets, the runtime's version and the other sandbox options that were given. */
    void applyTo(final FunctionDefinition definition) {
        final DeclaredOptions options = definition.options;
        if (deadLetterQueue != null) {
            FunctionSetting.DEAD_LETTER_QUEUE.set(definition.fields, deadLetterQueue.strip());
        }
        if (given(tenantIsolation, false)) {
            FunctionSetting.TENANT_ISOLATION.set(definition.fields, FunctionSetting.PER_TENANT);
        }
        if (runtime != null) {
            options.set(draft -> draft.runtimeName = FunctionRuntime.nameWithVersion(runtime));
        }
        for (final String secret : given(secrets, List.<String>of())) {
            final String[] parts = secret.split("=", 2);
            Checks.check(
                    parts.length == 2,
                    "--secret must have the form VARIABLE=NAME, with a name from 'berth secrets list'");
            final String[] source = parts[1].strip().split(":", 2);
            definition.setSecret(
                    parts[0].strip(),
                    new SecretReference(source[0], source.length == 2 ? source[1] : ""));
        }
        sandbox.applyTo(options);
    }

    /** Returns why the event store has not taken the given queue, if it has not. */
    Optional<String> confirmDeadLetterQueue(final Catalog catalog, final FunctionName name) {
        return Optional.ofNullable(deadLetterQueue)
                .flatMap(
                        arn ->
                                LambdaCatalog.of(catalog)
                                        .events
                                        .confirmDeadLetterQueue(name, arn.strip()));
    }

    void checkDeadLetterQueue(final Catalog catalog, final String tenant) {
        Step.run(
                () ->
                        LambdaCatalog.of(catalog)
                                .events
                                .checkDeadLetterQueue(tenant, given(deadLetterQueue, "").strip()));
    }

    /** Returns the names of the layers, or null if the option was not given. */
    List<String> layers() {
        return sandbox.layers();
    }

    boolean isIsolated() {
        return given(isolated, false);
    }

    List<Path> files() {
        return given(files, List.of());
    }

    private Map<String, String> read(final Path file) {
        return Files.isRegularFile(file)
                ? EnvFile.read(file)
                : piped.computeIfAbsent(file, EnvFile::read);
    }

    /** Returns the base environment with --env-file, --env and --unset-env applied. */
    Map<String, String> laidOn(final Map<String, String> base) {
        final Map<String, String> environment = new TreeMap<>(base);
        files().forEach(file -> environment.putAll(read(file)));
        for (final String variable : given(variables, List.<String>of())) {
            final String[] parts = variable.split("=", 2);
            Checks.check(
                    parts.length == 2,
                    "--env must have the form NAME=VALUE; to read a file, use --env-file");
            // The JVM substitutes U+FFFD for bytes that the locale cannot decode.
            Checks.check(
                    !variable.contains("\uFFFD"),
                    "--env "
                            + parts[0]
                            + ": non-ASCII characters need a UTF-8 locale, or --env-file");
            environment.put(parts[0].strip(), parts[1]);
        }
        given(unset, List.<String>of()).forEach(name -> environment.remove(name.strip()));
        return environment;
    }
}
