package io.berth.front.control;

import io.berth.aws.FunctionName;
import io.berth.client.AdminClient;
import io.berth.client.AdminReply;
import io.berth.client.AdminVersions;
import io.berth.client.DeployOptions;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.front.http.LambdaError;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.Qualifier;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Deploys a function and optionally publishes it, such that a rejected request changes nothing. */
final class Deployments {
    private final Catalog catalog;

    Deployments(final Catalog catalog) {
        this.catalog = catalog;
    }

    /**
     * Returns the name of the published version, or {@code name} if {@code publishes} is false.
     *
     * @param plan validates the request and returns the new settings; it may run several times.
     */
    FunctionName deploy(
            final FunctionName name,
            final boolean publishes,
            final Function<StoredFunction, FunctionSettings> plan) {
        if (!publishes) {
            catalog.change(name, function -> Catalog.Change.deploy(plan.apply(function)));
            return name;
        }
        final int version =
                catalog.cell.ask(AdminClient::featureLevel) >= DeployOptions.FEATURE_LEVEL
                        ? catalog.change(name, function -> atOnce(plan.apply(function)))
                        : inTwoSteps(name, plan);
        return name.withQualifier(Qualifier.nameOf(version));
    }

    private static Catalog.Change atOnce(final FunctionSettings settings) {
        return new Catalog.Deploy(settings, DeployOptions.PUBLISH);
    }

    /** Deploys, then publishes, for older clusters. Checks the version limit before deploying. */
    private int inTwoSteps(
            final FunctionName name, final Function<StoredFunction, FunctionSettings> plan) {
        final AtomicReference<FunctionSettings> deployed = new AtomicReference<>();
        catalog.change(
                name,
                function -> {
                    deployed.set(plan.apply(function));
                    return exceedsVersions(function, deployed.get())
                            ? (cell, read) -> new AdminReply(0, 0, RejectReason.TOO_MANY_FUNCTIONS)
                            : Catalog.Change.deploy(deployed.get());
                });
        try {
            return catalog.change(name, function -> publication(function, deployed.get()));
        } catch (final LambdaError ex) {
            throw new LambdaError(
                    ex.status(),
                    ex.type(),
                    "The code was deployed to $LATEST, but publishing it failed: "
                            + ex.getMessage());
        }
    }

    /** Returns the publish command; throws if another request has deployed other code meanwhile. */
    private Catalog.Change publication(
            final StoredFunction function, final FunctionSettings deployed) {
        if (!catalog.describe(function).settings().code().equals(deployed.code())) {
            throw Catalog.inProgress(function.name());
        }
        return AdminVersions::publish;
    }

    private boolean exceedsVersions(final StoredFunction function, final FunctionSettings wanted) {
        return function.versions().versions().size() > Qualifier.MAX_VERSIONS
                && makesVersion(function, wanted);
    }

    /** Returns false if the newest version has these settings, so that publishing returns it. */
    boolean makesVersion(final StoredFunction function, final FunctionSettings wanted) {
        final List<Qualifier> versions = function.versions().versions();
        if (versions.size() <= 1) {
            return true;
        }
        final FunctionInfo newest =
                catalog.describe(function.as(versions.get(versions.size() - 1).name()));
        return !sandboxOf(newest.settings()).equals(sandboxOf(wanted))
                || newest.perSandbox() != catalog.describe(function).perSandbox();
    }

    private static List<Object> sandboxOf(final FunctionSettings settings) {
        return List.of(
                settings.kind(),
                settings.code(),
                settings.memoryMb(),
                settings.timeoutNs(),
                settings.expectedStartUpNs(),
                settings.labels());
    }
}
