package io.berth.packaging;

import io.berth.code.RuntimeLabels;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import io.berth.wire.LabelText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The labels that send a function to workers with its runtime, version and architecture, and the
 * warnings to give at its deployment. A version or architecture that no worker reports gets no
 * label, because each label permanently uses one of the cluster's 64.
 */
public final class RuntimeChoice {
    /** The variable that names a program through which the interpreter starts. */
    public static final String WRAPPER = "AWS_LAMBDA_EXEC_WRAPPER";

    /** The variables that workers set whatever a function's environment says. */
    private static final Set<String> RESERVED =
            Set.of(
                    "_HANDLER",
                    "LAMBDA_TASK_ROOT",
                    "LAMBDA_RUNTIME_DIR",
                    "AWS_LAMBDA_RUNTIME_API",
                    "AWS_LAMBDA_FUNCTION_NAME",
                    "AWS_LAMBDA_FUNCTION_VERSION",
                    "AWS_LAMBDA_FUNCTION_MEMORY_SIZE",
                    "AWS_LAMBDA_INITIALIZATION_TYPE",
                    "AWS_LAMBDA_LOG_GROUP_NAME",
                    "AWS_LAMBDA_LOG_STREAM_NAME",
                    "AWS_LAMBDA_MAX_CONCURRENCY");

    private final Manifest manifest;
    private final List<String> own;
    private final List<String> labels = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** The labels of each worker that has all labels chosen so far. */
    private List<List<String>> fitting;

    private RuntimeChoice(
            final String ownLabels, final Manifest manifest, final List<String> workers) {
        this.manifest = manifest;
        own =
                RuntimeLabels.split(ownLabels)
                        .filter(label -> !RuntimeLabels.isAutomatic(label))
                        .toList();
        fitting =
                workers.stream()
                        .map(worker -> RuntimeLabels.split(worker).toList())
                        .filter(worker -> worker.containsAll(own))
                        .toList();
        require(
                manifest.isImage()
                        ? RuntimeLabels.ofImages(manifest.options().architecture())
                        : manifest.runtime().label());
        // Without a worker for the runtime there is nothing to compare with, or to choose from.
        final boolean isOffered = !fitting.isEmpty();
        if (!isOffered && workers.stream().anyMatch(worker -> !worker.isEmpty())) {
            warnings.add(
                    "no worker has the labels %s, so calls fail until one does"
                            .formatted(String.join(",", all())));
        }
        if (!manifest.isImage() && isOffered) {
            chooseArchitecture();
            chooseVersion();
        }
        if (lacksImage(manifest)) {
            require(RuntimeLabels.NO_IMAGE);
        }
        checkEnvironment();
    }

    /**
     * Returns whether a manifest only holds the settings of a function until its first image is
     * imported.
     */
    public static boolean lacksImage(final Manifest manifest) {
        return manifest.isImage() && manifest.archiveBytes() == 0;
    }

    /**
     * @param ownLabels the function's labels. Those of an earlier choice are ignored.
     * @param workers the labels of each worker. Without any, only the essential labels are chosen.
     */
    public static RuntimeChoice among(
            final String ownLabels, final Manifest manifest, final List<String> workers) {
        return new RuntimeChoice(ownLabels, manifest, workers);
    }

    /** Returns the labels to add to the function's own. */
    public List<String> labels() {
        return List.copyOf(labels);
    }

    /** Returns whether a worker's labels show the version and architecture that are named. */
    public boolean isMet() {
        final FunctionRuntime runtime = manifest.runtime();
        final String version = runtime.versionIn(manifest.options().runtimeName());
        final String architecture = manifest.options().architecture();
        return (version.isEmpty() || labels.contains(runtime.label(version)))
                && (architecture.isEmpty()
                        || isReported(RuntimeLabels.ofArchitecture(architecture)));
    }

    /** Returns sentences in lower case and without a final period. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    private void chooseArchitecture() {
        final boolean isArm = manifest.options().architecture().equals(RuntimeLabels.ARM);
        final String wanted = isArm ? RuntimeLabels.ARM : RuntimeLabels.X86;
        final String other = isArm ? RuntimeLabels.X86 : RuntimeLabels.ARM;
        // A worker with many labels reports no architecture. Most are x86-64, so they are not ruled
        // out for it.
        if (manifest.options().architecture().isEmpty()
                || !isArm && !isReported(RuntimeLabels.ofArchitecture(other))) {
            return;
        }
        if (!select(RuntimeLabels.ofArchitecture(wanted))) {
            warnOfLack("no worker reports %s, only %s".formatted(wanted, other));
        }
    }

    private void chooseVersion() {
        final FunctionRuntime runtime = manifest.runtime();
        final String version = runtime.versionIn(manifest.options().runtimeName());
        if (version.isEmpty()) {
            return;
        }
        if (runtime == FunctionRuntime.HANDLER) {
            warnOfLack(
                    "a FunctionHandler runs on the worker's default Java, not on java" + version);
        } else if (!select(runtime.label(version))) {
            final String reported =
                    fitting.stream()
                            .flatMap(List::stream)
                            .filter(label -> label.startsWith(runtime.label("")))
                            .map(label -> label.substring(LabelText.PREFERRED.length()))
                            .distinct()
                            .sorted(
                                    Comparator.comparing(String::length)
                                            .thenComparing(Comparator.naturalOrder()))
                            .collect(Collectors.joining(", "));
            warnOfLack(
                    "no worker reports %s%s%s"
                            .formatted(
                                    runtime.nameOf(version),
                                    reported.isEmpty() ? "" : " (only " + reported + ")",
                                    OtherRuntime.remedy(runtime, version)));
        }
    }

    private void warnOfLack(final String warning) {
        if (!OtherRuntime.isAllowedBy(manifest.environment())) {
            warnings.add(warning);
        }
    }

    private void checkEnvironment() {
        if (hasWrapper() && !manifest.runtime().hasInterpreter() && !manifest.isImage()) {
            warnings.add(WRAPPER + " has no effect unless the function's own program reads it");
        }
        final Set<String> reserved = new TreeSet<>(manifest.environment().keySet());
        reserved.retainAll(RESERVED);
        if (!reserved.isEmpty()) {
            warnings.add(
                    "setting %s has no effect, because workers override it"
                            .formatted(String.join(", ", reserved)));
        }
    }

    private boolean hasWrapper() {
        return !manifest.environment().getOrDefault(WRAPPER, "").isBlank();
    }

    private boolean isReported(final String label) {
        return fitting.stream().anyMatch(worker -> worker.contains(label));
    }

    /** Adds the label if the function has room for it. Returns false if no worker reports it. */
    private boolean select(final String label) {
        if (!isReported(label)) {
            return false;
        }
        if (LabelText.isValid(String.join(",", all()) + "," + label)) {
            require(label);
        } else {
            warnings.add("the function has too many labels to add " + label);
        }
        return true;
    }

    private void require(final String label) {
        labels.add(label);
        fitting = fitting.stream().filter(worker -> worker.contains(label)).toList();
    }

    private List<String> all() {
        return Stream.concat(own.stream(), labels.stream()).toList();
    }
}
