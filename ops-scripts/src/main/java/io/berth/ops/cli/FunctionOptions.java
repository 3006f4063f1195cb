package io.berth.ops.cli;

import io.berth.client.AdminException;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.wire.NameText;
import io.berth.wire.Qualifier;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The function that a command applies to. {@code A/B} means function B of tenant A, unless {@code
 * --tenant} is given or the default tenant has a function named {@code A/B}. Only the cluster knows
 * the latter, so commands call {@code resolve} before they use the name.
 */
public final class FunctionOptions {
    public static final String TENANT_HELP =
            "Tenant that owns the function (default: default). With it, a '/' is part of the function's name.";
    private static final String DEFAULT_TENANT = "default";

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "The function, as NAME or TENANT/NAME.")
    private String name;

    @Option(names = "--tenant", paramLabel = "TENANT", description = TENANT_HELP)
    private String tenant;

    FunctionOptions() {}

    /** The tenant is null if it was not given. */
    public FunctionOptions(final String tenant, final String name) {
        this.tenant = tenant;
        this.name = name;
    }

    public String name() {
        final String own = hasTenantPrefix() ? name.substring(name.indexOf('/') + 1) : name;
        return Qualifier.isPossibleFunction(own) ? own : Names.check("NAME", own);
    }

    public String tenant() {
        return hasTenantPrefix()
                ? name.substring(0, name.indexOf('/'))
                : Names.check("--tenant", tenant == null ? DEFAULT_TENANT : tenant);
    }

    /** Returns {@code TENANT/NAME}. */
    public String title() {
        return tenant() + '/' + name();
    }

    public boolean hasTenantPrefix() {
        final int slash = name.indexOf('/');
        return tenant == null
                && slash > 0
                && slash < name.length() - 1
                && NameText.isPossible(name.substring(0, slash));
    }

    /** Connects only if the name is ambiguous. */
    public void resolve(final ConnectOptions connection) {
        if (hasTenantPrefix()) {
            try (AdminSession cell = connection.connect()) {
                resolve(cell);
            }
        }
    }

    public void resolve(final AdminSession cell) {
        if (hasTenantPrefix() && Qualifier.isPossibleFunction(name) && isInDefaultTenant(cell)) {
            tenant = DEFAULT_TENANT;
        }
    }

    /** Warns when A/B creates a function in tenant A. Earlier releases used the default tenant. */
    public void warnOfNewMeaning(final AdminSession cell, final Output output) {
        if (hasTenantPrefix()
                && !DEFAULT_TENANT.equals(tenant())
                && cell.findFunction(tenant(), name()) == null) {
            output.tell(
                    "berth: creating function '%s' of tenant %s; to name a function '%s', add --tenant default"
                            .formatted(name(), tenant(), name));
        }
    }

    private boolean isInDefaultTenant(final AdminSession cell) {
        try {
            return cell.findFunction(DEFAULT_TENANT, name) != null
                    || cell.ownerOf(DEFAULT_TENANT, name) != null
                    || name.endsWith(':' + Qualifier.LATEST)
                            && cell.findFunction(
                                            DEFAULT_TENANT,
                                            name.substring(0, name.lastIndexOf(':')))
                                    != null;
        } catch (final Failure ex) {
            if (ex.getCause() instanceof AdminException refusal && refusal.isNotAllowed()) {
                return false;
            }
            throw ex;
        }
    }
}
