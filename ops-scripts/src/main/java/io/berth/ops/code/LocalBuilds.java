package io.berth.ops.code;

import io.berth.build.BuildFailure;
import io.berth.build.BuildProgress;
import io.berth.build.BuildRequest;
import io.berth.build.Builder;
import io.berth.build.ImageBuild;
import io.berth.code.Archive;
import io.berth.code.BadCode;
import io.berth.config.UserFiles;
import io.berth.image.ResolvedImage;
import io.berth.ops.cli.Output;
import io.berth.ops.output.ProgressLine;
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
import java.util.stream.Stream;

/** Runs the builds of one command, and collects what the user should know about them. */
public final class LocalBuilds {
    private static final int LINE_WIDTH = 78;

    private final BuildOptions options;
    private final Output output;
    private final Builder builder;
    private final ProgressLine progress;
    private final Map<String, String> states = new LinkedHashMap<>();
    private final Map<ImageBuild, String> imageStates = new LinkedHashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<BadCode> shown = new HashSet<>();
    private boolean isStartChecked = true;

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
        this.options = options;
        this.output = output;
        progress = new Output(output.err(), output.err()).progress();
        builder =
                new Builder(cacheDirectory(), System.getenv(), new Display(), options.takeForced());
    }

    private static Path cacheDirectory() {
        final Path chosen = UserFiles.path(System.getenv("BERTH_BUILD_CACHE"));
        return (chosen == null ? UserFiles.cacheDirectory().resolve("builds") : chosen)
                .toAbsolutePath();
    }

    /** Says that code will get traffic without having been started. */
    public void withoutStartCheck() {
        isStartChecked = false;
    }

    /**
     * Builds the code if it needs that. Throws {@link BadCode} if it cannot be deployed.
     *
     * @param mayRun whether programs may run. Otherwise only the cache is asked.
     */
    public Outcome resolve(final BuildRequest request, final boolean mayRun) throws IOException {
        final Optional<Builder.Job> found = builder.jobFor(request);
        if (found.isEmpty()) {
            builder.warningOf(request).ifPresent(warnings::add);
            return Outcome.UNBUILT;
        }
        final Builder.Job job = found.get();
        if (options.isOff()) {
            if (!job.need().isEmpty()) {
                warnings.add(job.need() + ": if the code needs the build, omit --no-build");
            }
            return Outcome.UNBUILT;
        }
        job.warning().ifPresent(warnings::add);
        try {
            if (!mayRun && job.cached().isEmpty()) {
                job.check();
                states.putIfAbsent(job.title(), "will be built" + job.origin());
                return Outcome.PENDING;
            }
            final Archive archive = job.run();
            states.merge(
                    job.title(),
                    job.hasRun() ? "built" + job.origin() : "unchanged",
                    (first, second) -> first.startsWith("built") ? first : second);
            return new Outcome(archive, false);
        } catch (final BadCode failure) {
            progress.clear();
            if (job.isDispensable(failure, isStartChecked)) {
                states.put(job.title(), "skipped");
                warnOfSkipping(job.need(), failure);
                return Outcome.UNBUILT;
            }
            states.put(job.title(), mayRun ? "failed" : "cannot be built");
            showOutputOf(failure);
            throw failure;
        }
    }

    /** Files that lack nothing deploy offline without a warning. */
    private void warnOfSkipping(final String need, final BadCode failure) {
        if (!need.isEmpty() || !(failure instanceof BuildFailure known && known.isUnavailable())) {
            warnings.add(
                    (need.isEmpty() ? "" : need + ", and ")
                            + failure.getMessage()
                            + "; the files are deployed as they are");
        }
    }

    /**
     * Like {@link #resolve}, for an image. It returns nothing if a build is needed that may not
     * run.
     */
    public Optional<ResolvedImage> image(
            final CodeSpec.Dockerfile source, final String architecture, final boolean mayRun)
            throws IOException {
        final ImageBuild build = builder.jobFor(source, architecture);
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
            output.tell(known.output().indent(2));
        }
    }

    /** Returns a line for each build, with its state. */
    public List<String> lines() {
        return Stream.concat(
                        states.entrySet().stream().map(one -> one.getKey() + ": " + one.getValue()),
                        imageStates.entrySet().stream()
                                .map(one -> one.getKey().title() + ": " + one.getValue()))
                .distinct()
                .toList();
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Forgets what was reported, but not the results. */
    public void resetReport() {
        states.clear();
        warnings.clear();
    }

    /**
     * Returns a scan that notices a change of the code. It covers the sources even if another tool
     * has built them, because Berth builds them once they are newer than that result.
     */
    public static ChangeWatch.Scan scanOf(
            final BuildRequest request,
            final BuildOptions options,
            final ChangeWatch.Scan unbuilt) {
        if (options.isOff()) {
            return unbuilt;
        }
        final Path cache = cacheDirectory();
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
            progress.event(PlainText.printable(line));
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
