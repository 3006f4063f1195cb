package io.berth.worker.runtime;

import io.berth.code.BadCode;
import io.berth.isolation.GuestImage;
import io.berth.isolation.GuestSpec;
import io.berth.manifest.Manifest;
import io.berth.packaging.ImageConfig;
import io.berth.packaging.ImagePaths;
import io.berth.packaging.StoredImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Describes the sandbox of a function whose code is a container image. */
final class ImageRuntime {
    /** Docker's default. */
    private static final String PATH =
            "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /** The function's variable that allows a start without the image's invalid variables. */
    private static final String OMIT = "BERTH_OMIT_INVALID_VARIABLES";

    private final SandboxDraft site;
    private final ImagePaths paths;
    private final ImageConfig config;
    private final String directory;

    private ImageRuntime(final SandboxDraft site, final StoredImage image) {
        this.site = site;
        paths = new ImagePaths(site.code);
        config = ImageConfig.of(site.manifest).over(image.config());
        directory = config.workingDirectory().replaceFirst("^/?", "/");
    }

    /** Adds the variables that the function does not set. A shell cannot pass on other names. */
    static void addVariables(final SandboxDraft site, final StoredImage image) throws NoEntryPoint {
        final Map<String, String> variables = new HashMap<>(Map.of("PATH", PATH));
        for (final String line : image.environment()) {
            final String[] parts = line.split("=", 2);
            if (parts.length == 2 && Manifest.isVariable(parts[0]) && line.indexOf('\0') < 0) {
                variables.put(parts[0], parts[1]);
            } else if (parts.length == 2 && !"true".equals(site.environment.get(OMIT))) {
                throw new NoEntryPoint(
                        "the image's variable '%.100s' cannot be passed on, because a name must consist of letters, digits and _: rename it, or start without it after 'berth functions set NAME --env %s=true'"
                                .formatted(parts[0], OMIT));
            } else {
                site.notes.accept(
                        "warning: the image's variable '%.100s' is left out, because a name must consist of letters, digits and _"
                                .formatted(parts[0]));
            }
        }
        variables.forEach(site.environment::putIfAbsent);
    }

    static GuestSpec guest(final SandboxDraft site, final StoredImage image)
            throws IOException, NoEntryPoint {
        if (!image.architecture().equals(RuntimeSettings.ARCHITECTURE)) {
            throw new NoEntryPoint(
                    "the image is for %s, but the worker has %s: build it for that architecture"
                            .formatted(image.architecture(), RuntimeSettings.ARCHITECTURE));
        }
        try {
            return new ImageRuntime(site, image).guest();
        } catch (final BadCode unresolvable) {
            throw new NoEntryPoint(unresolvable.getMessage());
        }
    }

    private GuestSpec guest() throws IOException, NoEntryPoint {
        final List<String> command = new ArrayList<>(config.entryPoint());
        command.addAll(config.command());
        if (command.isEmpty()) {
            throw new NoEntryPoint(
                    "the image has neither an ENTRYPOINT nor a CMD: add one, or set the function's ImageConfig");
        }
        if (!Files.isDirectory(paths.locate(directory))) {
            throw new NoEntryPoint(
                    "the image has no working directory '%s': correct WORKDIR or the function's ImageConfig"
                            .formatted(directory));
        }
        command.set(0, find(command.get(0)));
        LambdaEnvironment.fillForImage(site, config.command().stream().findFirst().orElse(""));
        return new GuestSpec(
                command,
                site.environment,
                site.code,
                Stream.ofNullable(site.trusted).toList(),
                site.spec.memoryMb(),
                site.spec.tenant(),
                site.spec.bareName(),
                null,
                site.manifest.options().tmpMb(),
                site.extensions(),
                null,
                new GuestImage(directory));
    }

    /** Searches PATH here, because the launcher's shell would prefer its built-in programs. */
    private String find(final String program) throws IOException, NoEntryPoint {
        final List<String> candidates =
                program.contains("/")
                        ? List.of(program)
                        : Stream.of(site.environment.get("PATH").split(":"))
                                .map(part -> (part.isEmpty() ? "." : part) + "/" + program)
                                .toList();
        String problem = "does not exist: correct ENTRYPOINT or the function's ImageConfig";
        for (final String candidate : candidates) {
            final Path file =
                    paths.locate(
                            candidate.startsWith("/") ? candidate : directory + "/" + candidate);
            if (Files.isRegularFile(file)) {
                problem = faultOf(file);
                if (problem == null) {
                    return candidate;
                }
            }
        }
        throw new NoEntryPoint("the image's program '%s' %s".formatted(program, problem));
    }

    private String faultOf(final Path program) throws IOException {
        final String fault = Executables.faultOf(program);
        final Optional<String> interpreter = Executables.interpreterOf(program);
        return fault != null
                        || interpreter.isEmpty()
                        || Files.exists(paths.locate(interpreter.get()))
                ? fault
                : "needs %.200s, which the image lacks: add it, or use a base image that has it"
                        .formatted(interpreter.get());
    }
}
