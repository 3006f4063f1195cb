package io.berth.worker.runtime;

import io.berth.isolation.GuestSpec;
import io.berth.isolation.Launcher;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import io.berth.packaging.CodeCache;
import io.berth.packaging.OtherRuntime;
import io.berth.packaging.RuntimeChoice;
import io.berth.worker.sandbox.SandboxSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Chooses a function's interpreter, and builds its command and environment. Thread safe; may block.
 */
public final class Runtimes {

    /** Creates and returns the worker's private directory. */
    public interface Home {
        Path make() throws IOException;
    }

    /** One interpreter, which is found and given its bootstrap when a function first needs it. */
    private record Installed(Interpreter interpreter, Path bootstrap) {}

    private final RuntimeSettings settings;
    private final Home home;
    private final GoRuntime go = new GoRuntime();

    /** By the name of the bootstrap's directory. Only offered versions have a name of their own. */
    private final Map<String, Installed> installed = new ConcurrentHashMap<>();

    /**
     * Gives each set of installed programs bootstrap directories of its own, because running
     * sandboxes still use those of the former set.
     */
    private final Map<Map<String, Path>, String> suffixes =
            new ConcurrentHashMap<>(Map.of(Map.of(), ""));

    private final AtomicInteger changes = new AtomicInteger();

    public Runtimes(final RuntimeSettings settings, final Home home) {
        this.settings = settings;
        this.home = home;
    }

    /**
     * @param secrets the values of the variables that refer to secrets. Only the environment gets
     *     them.
     * @param notes receives warnings for the function's log.
     */
    public Launch prepare(
            final SandboxSpec spec,
            final CodeCache.Code code,
            final Map<String, String> secrets,
            final Launcher launcher,
            final Consumer<String> notes)
            throws IOException, NoEntryPoint {
        final FunctionRuntime runtime = code.manifest().runtime();
        final Offer offer = settings.offer(runtime.offeredAs());
        if (offer == null) {
            throw new IOException("this worker does not offer " + runtime.label());
        }
        final Installed own =
                runtime.hasInterpreter() ? installedFor(code.manifest(), offer) : null;
        final Interpreter interpreter = own == null ? null : own.interpreter;
        final Path bootstrap = own == null ? null : own.bootstrap;
        final String version = own == null ? "" : interpreter.version();
        final Path defaultLayer =
                code.image() != null
                        ? null
                        : settings.defaultLayers().find(runtime, version).orElse(null);
        final SandboxDraft site =
                new SandboxDraft(spec, code, launcher, bootstrap, defaultLayer, notes);
        site.environment.putAll(secrets);
        if (code.image() != null) {
            ImageRuntime.addVariables(site, code.image());
            settings.trust().addTo(site, home);
            return new Launch(ImageRuntime.guest(site, code.image()), spec, null, Map.of(), null);
        }
        settings.trust().addTo(site, home);
        if (settings.redirectsOldSdks()) {
            site.environment.putIfAbsent(OldSdks.VARIABLE, "true");
        }
        final String mismatch = mismatch(code.manifest(), version);
        if (!mismatch.isEmpty()) {
            requireAllowance(code.manifest(), version);
            notes.accept("warning: " + mismatch);
        }
        final List<String> command = own == null ? ofProgram(site) : ofInterpreter(site, own);
        final List<Path> readOnly = new ArrayList<>(own == null ? List.of() : interpreter.needs());
        if (defaultLayer != null) {
            readOnly.add(defaultLayer);
        }
        if (site.trusted != null) {
            readOnly.add(site.trusted);
        }
        final GuestSpec guest =
                new GuestSpec(
                        command,
                        site.environment,
                        site.code,
                        readOnly,
                        spec.memoryMb(),
                        spec.tenant(),
                        spec.bareName(),
                        site.layers,
                        site.manifest.options().tmpMb(),
                        site.extensions(),
                        bootstrap,
                        null);
        final SparePlan spare = own == null ? null : SparePlan.of(site, interpreter, guest);
        return new Launch(
                guest, spec.withMismatch(mismatch), interpreter, site.derived.missing(), spare);
    }

    private List<String> ofProgram(final SandboxDraft site) throws IOException, NoEntryPoint {
        LambdaEnvironment.fill(site, List.of(), List.of());
        return site.manifest.runtime() == FunctionRuntime.GO
                ? go.command(site)
                : ProvidedRuntime.command(site);
    }

    private static List<String> ofInterpreter(final SandboxDraft site, final Installed own)
            throws IOException, NoEntryPoint {
        final FunctionRuntime runtime = site.manifest.runtime();
        final Interpreter interpreter = own.interpreter;
        final List<String> programs = new ArrayList<>();
        if (Files.isDirectory(own.bootstrap.resolve(Bootstraps.LINKS))) {
            programs.add(site.runtimeRoot + "/" + Bootstraps.LINKS);
        }
        if (!Bootstraps.isOfSystem(interpreter.program())) {
            programs.add(interpreter.program().getParent().toString());
        }
        LambdaEnvironment.fill(site, programs, interpreter.libraries());
        final String asked = site.manifest.options().runtimeName();
        site.environment.putIfAbsent(
                "AWS_EXECUTION_ENV",
                "AWS_Lambda_"
                        + (runtime.versionIn(asked).equals(interpreter.version())
                                ? asked
                                : runtime.nameOf(interpreter.version())));
        final List<String> command = new ArrayList<>(execWrapper(site));
        command.addAll(ManagedRuntime.of(runtime).command(site, interpreter));
        return command;
    }

    /** Placement falls back to any worker while those with the function's version are away. */
    private void requireAllowance(final Manifest manifest, final String version)
            throws NoEntryPoint {
        if (settings.allowsOthers() || OtherRuntime.isAllowedBy(manifest.environment())) {
            return;
        }
        final String wanted = manifest.runtime().versionIn(manifest.options().runtimeName());
        throw new NoEntryPoint(
                "Runtime.Unavailable",
                "this worker lacks "
                        + (wanted.isEmpty() || wanted.equals(version)
                                ? OtherRuntime.lackOfArchitecture(manifest.options().architecture())
                                : OtherRuntime.lackOfVersion(manifest.runtime(), wanted)));
    }

    /** Describes how this worker differs from what the function asks for, or returns "". */
    private static String mismatch(final Manifest manifest, final String version) {
        final SandboxOptions options = manifest.options();
        final FunctionRuntime runtime = manifest.runtime();
        final List<String> asked = new ArrayList<>();
        final List<String> given = new ArrayList<>();
        final String wanted = runtime.versionIn(options.runtimeName());
        if (!wanted.isEmpty() && !wanted.equals(version)) {
            asked.add(options.runtimeName());
            given.add(runtime.nameOf(version));
        }
        if (!options.architecture().isEmpty()
                && !options.architecture().equals(RuntimeSettings.ARCHITECTURE)) {
            asked.add(options.architecture());
            given.add(RuntimeSettings.ARCHITECTURE);
        }
        return asked.isEmpty()
                ? ""
                : "the function asks for %s, but runs on %s"
                        .formatted(String.join(" and ", asked), String.join(" and ", given));
    }

    private Installed installedFor(final Manifest manifest, final Offer offer) throws IOException {
        final FunctionRuntime runtime = manifest.runtime();
        final String asked = runtime.versionIn(manifest.options().runtimeName());
        // Berth's own handlers need the worker's classes, which an older Java cannot load.
        final String version =
                runtime == FunctionRuntime.HANDLER ? "" : offer.choose(runtime, asked);
        final String name =
                "bootstrap-"
                        + runtime.text()
                        + version
                        + suffixes.computeIfAbsent(
                                offer.installed(), other -> "-" + changes.incrementAndGet());
        final Installed known = installed.get(name);
        return isIntact(known) ? known : install(runtime, offer, version, name);
    }

    /** Checks that the bootstrap files were not deleted while the worker was running. */
    private static boolean isIntact(final Installed known) {
        return known != null && Files.isDirectory(known.bootstrap);
    }

    private synchronized Installed install(
            final FunctionRuntime runtime,
            final Offer offer,
            final String version,
            final String name)
            throws IOException {
        if (!isIntact(installed.get(name))) {
            installed.remove(name);
            final Interpreter interpreter = offer.find(runtime, version);
            final Path directory = home.make().resolve(name);
            Bootstraps.write(ManagedRuntime.of(runtime), interpreter, directory);
            installed.put(name, new Installed(interpreter, directory));
        }
        return installed.get(name);
    }

    /**
     * Returns the wrapper as the start of a command, or an empty list if the function names none.
     */
    private static List<String> execWrapper(final SandboxDraft site)
            throws IOException, NoEntryPoint {
        final String named = site.given(RuntimeChoice.WRAPPER).strip();
        if (named.isEmpty()) {
            return List.of();
        }
        final Path file = site.locate(named);
        final String fault =
                file == null || !Files.isRegularFile(file)
                        ? "does not exist: add it to the code or a layer, or unset the variable"
                        : Executables.faultOf(file);
        if (fault != null) {
            throw new NoEntryPoint(RuntimeChoice.WRAPPER + " names " + named + ", which " + fault);
        }
        return List.of(site.seen(file));
    }
}
