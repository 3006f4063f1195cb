package io.berth.catalog;

import io.berth.aws.FunctionName;
import io.berth.client.DeployOptions;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.code.StoredDocument;
import io.berth.errors.UserError;
import io.berth.schemas.protocol.SandboxKind;
import java.util.Optional;

/**
 * Lambda's tenant isolation mode. A function's manifest shows it, and the balancer enforces it
 * (rule 74). This class keeps the two in agreement.
 */
public final class TenantIsolationMode {
    public static final String URL = "a function URL";
    public static final String PROVISIONED = "provisioned concurrency";

    /** The reason for refusing to turn the mode on or off. */
    public static final String FIXED =
            "tenant isolation mode cannot be turned on or off after a function is created: keep the setting, or create another function";

    private final Catalog catalog;

    TenantIsolationMode(final Catalog catalog) {
        this.catalog = catalog;
    }

    /**
     * Returns whether the manifest asks for this mode, or nothing if there is none or it is lost.
     */
    private Optional<Boolean> modeOf(final FunctionSettings function) {
        return function.kind() != SandboxKind.PROCESS
                ? Optional.empty()
                : Optional.ofNullable(
                                FunctionFiles.unlessLost(
                                        () -> catalog.files.get(function.tenant(), function.code()),
                                        null))
                        .map(StoredDocument::isolatesTenantIds);
    }

    /** Returns the error for a feature that the mode excludes. */
    public static UserError excludes(final String feature) {
        return new UserError(
                "a function in tenant isolation mode cannot have "
                        + feature
                        + ": leave that out, or use a function without the mode");
    }

    /** Throws if the function is in this mode, which excludes the feature. */
    public void requireOff(final FunctionName name, final String feature) {
        if (isOnFor(name)) {
            throw excludes(feature);
        }
    }

    /** Returns whether the function exists and is in this mode. */
    public boolean isOnFor(final FunctionName name) {
        final FunctionInfo function = catalog.find(name.withQualifier(null));
        return function != null && modeOf(function.settings()).orElse(false);
    }

    /** Returns the warning for a function in this mode that a route calls without an ID. */
    public static String failsRoutes(final String function) {
        return "function "
                + function
                + " is in tenant isolation mode, but a route sends it no tenant ID, so those calls fail: map one with 'berth routes add --tenant-id', or to X-Amz-Tenant-Id in a REST API's integration";
    }

    /**
     * Returns the deployment with the mode that its manifest asks for, or throws if it cannot have
     * that.
     *
     * @param before null for a new function.
     */
    Change.Deploy admit(final Change.Deploy deploy, final FunctionInfo before) {
        final FunctionSettings settings = deploy.settings();
        final boolean keepsManifest =
                before != null && before.settings().code().equals(settings.code());
        if (keepsManifest && settings.provisionedConcurrency() == 0) {
            return deploy;
        }
        final boolean isWanted = modeOf(settings).orElse(false);
        if (before != null) {
            final Optional<Boolean> former = modeOf(before.settings());
            // New code must be able to replace a lost manifest. The balancer still keeps the mode.
            final boolean isLost =
                    former.isEmpty() && before.settings().kind() == SandboxKind.PROCESS;
            if (!isLost && former.orElse(false) != isWanted) {
                throw new UserError(FIXED);
            }
        }
        if (!isWanted) {
            return deploy;
        }
        if (settings.provisionedConcurrency() > 0) {
            throw excludes(PROVISIONED);
        }
        final DeployOptions given = deploy.options();
        return new Change.Deploy(
                settings,
                new DeployOptions(given.perSandbox(), given.bookings(), given.publish(), true));
    }
}
