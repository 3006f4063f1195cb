package io.berth.functions;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.FunctionSettings;
import io.berth.code.RuntimeLabels;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.errors.UserError;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import io.berth.packaging.OtherRuntime;
import io.berth.packaging.RuntimeChoice;
import io.berth.requests.RuntimeInventory;
import io.berth.wire.LabelText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes the {@link RuntimeChoice} for a deployment. The workers' labels come from the leader's
 * overview of the tenant, because an owner's key may not list workers.
 */
public final class WorkerLabels {
    private static final int TIMEOUT_MS = 5_000;

    private WorkerLabels() {}

    /**
     * Chooses the function's labels. Blocks, and does not fail if the workers are unknown.
     *
     * @param warnings receives a warning if the workers are unknown.
     */
    public static RuntimeChoice choose(
            final AnyNode nodes,
            final FunctionSettings settings,
            final Manifest manifest,
            final Consumer<String> warnings) {
        List<String> workers = List.of();
        try {
            workers = parse(overview(nodes, settings.tenant()));
        } catch (final IOException ex) {
            final SandboxOptions options = manifest.options();
            if (!manifest.isImage()
                    && (!options.runtimeName().isEmpty() || !options.architecture().isEmpty())) {
                warnings.accept(
                        "the function may go to workers that lack its version or architecture until it is deployed again, because the workers' labels are unknown: "
                                + ex.getMessage());
            }
        }
        return RuntimeChoice.among(settings.labels(), manifest, workers);
    }

    /**
     * Throws {@link UserError} if no worker would start the function. The workers are asked,
     * because their labels have no room for every version. Blocks.
     */
    static void requireRuntime(final AnyNode nodes, final Manifest manifest) {
        final SandboxOptions options = manifest.options();
        if (manifest.isImage() || OtherRuntime.isAllowedBy(manifest.environment())) {

            return;
        }
        final Optional<String> refusal =
                OtherRuntime.refusalAmong(
                        RuntimeInventory.ask(nodes, manifest.tenant()),
                        manifest.runtime(),
                        options.runtimeName(),
                        options.architecture());
        if (refusal.isPresent()) {
            throw new UserError(refusal.get());
        }
    }

    /** Returns false if no worker has the function's required labels and its memory. Blocks. */
    public static boolean mayRun(final AnyNode nodes, final FunctionSettings function) {
        final List<String> required =
                RuntimeLabels.split(function.labels())
                        .filter(label -> !label.startsWith(LabelText.PREFERRED))
                        .toList();
        try {
            return !fitting(nodes, function, required).isEmpty();
        } catch (final IOException unknown) {
            return true;
        }
    }

    /** Returns the names of the workers that have these labels and the function's memory. */
    static List<String> fitting(
            final AnyNode nodes, final FunctionSettings function, final List<String> labels)
            throws IOException {
        return workersIn(overview(nodes, function.tenant())).stream()
                .filter(worker -> worker.path("memoryMb").asInt() >= function.memoryMb())
                .filter(
                        worker ->
                                RuntimeLabels.split(worker.path("labels").asText())
                                        .toList()
                                        .containsAll(labels))
                .map(worker -> worker.path("name").asText())
                .toList();
    }

    private static byte[] overview(final AnyNode nodes, final String tenant) throws IOException {
        return nodes.ask(ControlChannel.request("/tenant", "tenant", tenant), null, TIMEOUT_MS);
    }

    /** Returns the architecture of the tenant's workers, or {@code preferred} if any has that. */
    public static String architecture(
            final AnyNode nodes, final String tenant, final String preferred) {
        try {
            final String labels = String.join(",", parse(overview(nodes, tenant)));
            return Stream.of(preferred, RuntimeLabels.X86, RuntimeLabels.ARM)
                    .filter(name -> labels.contains(RuntimeLabels.ofArchitecture(name)))
                    .findFirst()
                    .orElse(preferred);
        } catch (final IOException unknown) {
            return preferred;
        }
    }

    /** Returns the labels of each worker in an overview that is neither dead nor draining. */
    static List<String> parse(final byte[] overview) throws IOException {
        return workersIn(overview).stream().map(worker -> worker.path("labels").asText()).toList();
    }

    private static List<JsonNode> workersIn(final byte[] overview) throws IOException {
        final List<JsonNode> workers = new ArrayList<>();
        for (final JsonNode worker :
                ControlJson.read(overview, JsonNode.class).path("tenant").path("workers")) {

            if (!worker.path("state").asText().matches("DEAD|DRAINING")) {
                workers.add(worker);
            }
        }
        return workers;
    }
}
