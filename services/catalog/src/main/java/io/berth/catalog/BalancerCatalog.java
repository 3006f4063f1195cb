package io.berth.catalog;

import io.berth.aws.FunctionName;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.control.AnyNode;
import io.berth.control.EventStoreAddress;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.schemas.protocol.SandboxKind;
import java.util.function.Consumer;

/** Stands in for the Lambda platform, and refuses the changes that would leave its data behind. */
record BalancerCatalog(AnyNode nodes, Consumer<String> warnings) implements CatalogExtension {
    @Override
    public FunctionVersions admit(
            final FunctionName name,
            final FunctionVersions read,
            final FunctionSettings current,
            final Change change) {
        if (current.kind() == SandboxKind.PROCESS) {
            throw new Failure(
                    Errors.needsPlatform("changing or publishing the code of " + name.name()));
        }
        return read;
    }

    @Override
    public void requireRemovable(final FunctionName name) {
        if (FunctionFiles.access(() -> EventStoreAddress.ask(nodes)).isPresent()) {
            throw new Failure(
                    Errors.needsPlatform(
                            "the cluster has an event store, and removing the settings of "
                                    + name.inCluster()
                                    + " from it"));
        }
    }

    @Override
    public void onDeleted(final FunctionName name) {
        try {
            requireRemovable(name);
        } catch (final Failure leftOver) {
            warnings.accept(leftOver.getMessage());
        }
    }
}
