package io.berth.requests;

import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import java.io.IOException;
import java.util.List;

/**
 * The interpreters of one worker or of all. Unlike a worker's labels, it has room for every version
 * and for the modules of the AWS SDK.
 *
 * @param interpreters the distinct interpreters. Two workers may have one version with other
 *     modules.
 * @param complete whether there are workers, and all of them have responded.
 * @param architectures those of the workers. Releases before 0.6 report none.
 * @param allowsOthers whether a worker runs functions whose version or architecture it lacks.
 */
public record RuntimeInventory(
        List<Entry> interpreters,
        boolean complete,
        List<String> architectures,
        boolean allowsOthers) {
    /** The inventory of workers that cannot be asked. */
    public static final RuntimeInventory UNKNOWN =
            new RuntimeInventory(List.of(), false, List.of(), false);

    /** The path on the control services of nodes and workers. */
    public static final String PATH = "/runtimes";

    /** How long a node waits for a worker. */
    public static final int WORKER_LIMIT_MS = 2_000;

    private static final int LIMIT_MS = 5_000;

    public RuntimeInventory {
        architectures = architectures == null ? List.of() : architectures;
    }

    /**
     * One version of a runtime.
     *
     * @param name Lambda's name, such as {@code python3.13}.
     * @param usual whether it runs the functions that name no version.
     * @param installed whether it comes from {@code berth runtimes install}.
     * @param sdk the SDK's modules that functions find, such as {@code boto3}.
     */
    public record Entry(String name, boolean usual, boolean installed, List<String> sdk) {}

    /** Asks a node, and through it every worker. It needs the key of the tenant's owner. */
    public static RuntimeInventory ask(final AnyNode nodes, final String tenant) {
        try {
            return ControlJson.read(
                    nodes.ask(ControlChannel.request(PATH, "tenant", tenant), null, LIMIT_MS),
                    RuntimeInventory.class);
        } catch (final IOException olderOrBusy) {
            return UNKNOWN;
        }
    }
}
