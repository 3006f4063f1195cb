package io.berth.worker.process;

import io.berth.isolation.GuestSpec;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.LogSettings;
import io.berth.manifest.Manifest;
import io.berth.packaging.RuntimeChoice;
import java.util.List;

/**
 * What a {@link RuntimeSession} must know of its function apart from the start command.
 *
 * @param isHandler whether the function is a Berth {@code FunctionHandler}, which receives empty
 *     payloads unchanged and gets time to close.
 * @param extensions the paths of the external extensions.
 * @param initializationType {@code on-demand} or {@code provisioned-concurrency}.
 * @param printsDirectly whether no wrapper can delay the runtime's output on its way to the worker.
 */
record FunctionTraits(
        boolean isHandler,
        String handler,
        List<String> extensions,
        LogSettings logging,
        String initializationType,
        InvokedArns arns,
        boolean printsDirectly) {
    static final String ON_DEMAND = "on-demand";

    static FunctionTraits of(final Manifest manifest, final GuestSpec guest) {
        return new FunctionTraits(
                manifest.runtime() == FunctionRuntime.HANDLER,
                manifest.handler(),
                guest.extensions(),
                manifest.options().logging(),
                guest.environment().getOrDefault("AWS_LAMBDA_INITIALIZATION_TYPE", ON_DEMAND),
                new InvokedArns(manifest.region()),
                !manifest.isImage()
                        && guest.environment().getOrDefault(RuntimeChoice.WRAPPER, "").isBlank());
    }
}
