package io.berth.ops.code;

import io.berth.build.BuildFailure;
import io.berth.build.BuildProgress;
import io.berth.build.BuildRequest;
import io.berth.build.Builder;
import io.berth.build.ImageBuild;
import io.berth.build.StepBuild;
import io.berth.code.BadCode;
import io.berth.config.UserFiles;
import io.berth.image.ResolvedImage;
import io.berth.ops.cli.Output;
import io.berth.ops.output.ProgressLine;
import io.berth.packaging.Archive;
import io.berth.templates.BuildStep;
import io.berth.templates.CodeSpec;
import io.berth.templates.SourceTimes;
import io.berth.text.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.agrona.CloseHelper;

/** Runs the builds of one command, and collects what the user should know about them. */
public final class LocalBuilds implements AutoCloseable {
    private static final int LINE_WIDTH = 78;

    private final BuildOptions options;
    private final Output output;
    private final Builder builder;
    private final ProgressLine progress;
    private final Map<String, String> states = new LinkedHashMap<>();
    private final Map<ImageBuild, String> imageStates = new LinkedHashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<BadCode> shown = new HashSet<>();

    private StepBuild step;
    private BadCode failureOfStep;
    private boolean hasStepRun;

    /**
     * What is to be deployed.
     *
     * @param archive the result of a build, or null for the files as they are.
     * @param isPending whether a build is needed that has not run.
     */
    public record Outcome(Archive archive, boolean isPending) {
        static final Outcome UNBUILT = new Outcome(null, false);
        static final Outcome PENDING = new Outcome(null, true);
    }

    public LocalBuilds(final BuildOptions options, final Output output) {
        this(options, output, System.getenv());
    }

    public LocalBuilds(
            final BuildOptions options,
            final Output output,
            final Map<String, String> environment) {
        this.options = options;
        this.output = output;
        progress = new Output(output.err(), output.err()).progress();
        builder =
                new Builder(
                        cacheDirectory(environment),
                        environment,
                        new Display(),
                        options.takeForced());
        if (options.isOff()) {
            builder.keepOwnResults();
        }
    }

    private static Path cacheDirectory(final Map<String, String> environment) {
        final Path chosen = UserFiles.path(environment.get("BERTH_BUILD_CACHE"));
        return (chosen == null ? UserFiles.cacheDirectory().resolve("builds") : chosen)
                .toAbsolutePath();
    }

    /**
     * Builds the code if it needs that. Throws {@link BadCode} if it cannot be deployed.
     *
     * @param mayRun whether programs may run. Otherwise only the cache is asked.
     */
    public Outcome resolve(final BuildRequest request, final boolean mayRun) throws IOException {
        final Optional<Builder.Job> found = builder.jobFor(request);
        if (!options.isOff()) {
            builder.checkLists(request).ifPresent(warnings::add);
        }
        if (found.isEmpty()) {
            return Outcome.UNBUILT;
        }
        final Builder.Job job = found.get();
        if (options.isOff()) {
            if (!job.need().isEmpty()) {
                warnings.add(job.need() + ": if the code needs the build, omit --no-build");
            }
            return Outcome.UNBUILT;
        }
        try {
            if (!mayRun && job.cached().isEmpty()) {
                job.check();
                states.putIfAbsent(job.title(), "will be built" + job.origin());
                return Outcome.PENDING;
            }
            final Archive archive = job.run();
            warnings.addAll(job.warnings());
            states.merge(
                    job.title(),
                    job.hasRun() ? "built" + job.origin() : "unchanged",
                    (first, second) -> first.startsWith("built") ? first : second);
            return new Outcome(archive, false);
        } catch (final BadCode failure) {
            progress.clear();
            final boolean isUnavailable =
                    failure instanceof BuildFailure known && known.isUnavailable();
            if (job.isDispensable()) {
                states.put(job.title(), "skipped");
                // Files that lack nothing deploy offline without a warning.
                if (!isUnavailable) {
                    warnings.add(failure.getMessage() + "; the files are deployed as they are");
                }
                return Outcome.UNBUILT;
            }
            states.put(job.title(), mayRun ? "failed" : "cannot be built");
            showOutputOf(failure);
            throw isUnavailable
                    ? new BadCode(
                            failure.getMessage() + "; --no-build deploys the files as they are")
                    : failure;
        }
    }

    /**
     * Runs a project's own step if it needs that, or throws {@link BadCode}. Returns the directory
     * that has its results until this is closed, or nothing if it is needed but may not run.
     *
     * @param requests the code of the project, whose sources may lie outside the step's directory.
     */
    public Optional<Path> resolve(
            final BuildStep named, final List<BuildRequest> requests, final boolean mayRun)
            throws IOException {
        if (options.isOff()) {
            warnings.add(
                    "'%s' has not run: if the code needs it, omit --no-build"
                            .formatted(named.command()));
            return Optional.of(named.directory());
        }
        if (step == null) {
            step = builder.jobFor(named, sourcesOf(requests));
        }
        if (failureOfStep == null && !mayRun && !step.isCurrent()) {
            states.put(step.title(), "will be built");
            return Optional.empty();
        }
        try {
            if (failureOfStep != null) {
                throw failureOfStep;
            }
            hasStepRun |= !step.isCurrent();
            warnings.addAll(step.run());
            states.put(step.title(), hasStepRun ? "built" : "unchanged");
            return Optional.of(step.copyOf(named.directory()));
        } catch (final BadCode failure) {
            failureOfStep = failure;
            progress.clear();
            states.put(step.title(), "failed");
            showOutputOf(failure);
            throw failure;
        }
    }

    /** A builder of its own keeps what it learns of the unbuilt project out of the report. */
    private static List<Path> sourcesOf(final List<BuildRequest> requests) throws IOException {
        final Builder reader = new Builder(cacheDirectory(System.getenv()), Map.of(), null, false);
        final List<Path> sources = new ArrayList<>();
        for (final BuildRequest request : requests) {
            try {
                final Optional<Builder.Job> job = reader.jobFor(request);
                sources.addAll(job.isPresent() ? job.get().sources() : List.of());
            } catch (final BadCode madeByTheStep) {
                // The build reports whatever the step leaves wrong.
            }
        }
        return sources;
    }

    /** Returns a scan that notices a change in the directory of a build step. */
    public static ChangeWatch.Scan scanOf(final BuildStep step) {
        return () -> Builder.stampsOf(List.of(step.directory()), cacheDirectory(System.getenv()));
    }

    /** Returns a text with the project's own paths in place of those in the copy of its step. */
    public String reworded(final String text) {
        if (step == null) {
            return text;
        }
        final Path here = Path.of("").toAbsolutePath();
        return text.replace(step.copyOf(here) + "/", "")
                .replace(step.copyOf(here.getRoot()).toString(), "");
    }

    @Override
    public void close() {
        CloseHelper.quietClose(step);
    }

    /**
     * Like {@link #resolve}, for an image. It returns nothing if a build is needed that may not
     * run.
     */
    public Optional<ResolvedImage> image(
            final CodeSpec.Dockerfile source, final String architecture, final boolean mayRun)
            throws IOException {
        final ImageBuild build = builder.jobFor(source, architecture);
        build.warning().ifPresent(warnings::add);
        final Optional<ResolvedImage> cached = build.cached();
        if (cached.isPresent() || options.isOff()) {
            imageStates.put(build, cached.isPresent() ? "unchanged" : "skipped");
            return cached;
        }
        try {
            build.check();
            imageStates.put(build, mayRun ? "built" : "will be built");
            return mayRun ? Optional.of(build.run()) : Optional.empty();
        } catch (final BadCode failure) {
            progress.clear();
            imageStates.put(build, mayRun ? "failed" : "cannot be built");
            showOutputOf(failure);
            throw failure;
        }
    }

    private void showOutputOf(final BadCode failure) {
        if (failure instanceof BuildFailure known && shown.add(failure)) {
            output.tell(reworded(known.output()).indent(2));
        }
    }

    /** Returns a line for each build, with its state. */
    public List<String> lines() {
        final List<String> lines = new ArrayList<>();
        states.forEach((title, state) -> lines.add(title + ": " + state));
        imageStates.forEach((build, state) -> lines.add(build.title() + ": " + state));
        return lines.stream().map(this::reworded).distinct().toList();
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Forgets what was reported, but not the results. */
    public void resetReport() {
        states.clear();
        warnings.clear();
    }

    /** Returns a scan that notices a change of the code. */
    public static ChangeWatch.Scan scanOf(
            final BuildRequest request,
            final BuildOptions options,
            final ChangeWatch.Scan unbuilt) {
        if (options.isOff()) {
            return unbuilt;
        }
        final Path cache = cacheDirectory(System.getenv());
        final List<Path> sources = new ArrayList<>(List.of(request.path()));
        try {
            final Optional<Builder.Job> job =
                    new Builder(cache, Map.of(), null, false).jobFor(request);
            if (job.isPresent() && job.get().skipsExcluded()) {
                final List<Path> others = job.get().sources();
                return () -> List.of(unbuilt.run(), Builder.stampsOf(others, cache));
            }
            if (job.isPresent()) {
                sources.addAll(job.get().sources());
                return () -> Builder.stampsOf(sources, cache);
            }
        } catch (final IOException | BadCode reportedByTheDeployment) {
            return () -> Builder.stampsOf(sources, cache);
        }
        // Only a compiler reads files that the template excludes, such as a log of this command.
        if (request.runtime().matches("(nodejs|python|ruby).*")) {
            sources.clear();
        }
        for (Path up = request.path(); up.getParent() != null; up = up.getParent()) {
            if (SourceTimes.isGenerated(up)) {
                sources.add(up.getParent());
            }
        }
        return () -> List.of(unbuilt.run(), Builder.stampsOf(sources, cache));
    }

    private final class Display implements BuildProgress {
        @Override
        public void announce(final String line) {
            progress.event(PlainText.printable(reworded(line)));
        }

        @Override
        public void update(final String line) {
            progress.update(
                    "  "
                            + PlainText.printable(
                                    line.substring(0, Math.min(line.length(), LINE_WIDTH))));
        }
    }
}
