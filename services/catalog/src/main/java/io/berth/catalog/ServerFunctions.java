package io.berth.catalog;

import io.berth.aws.FunctionName;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.errors.UserError;
import io.berth.routes.Pool;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.PassThrough;
import java.time.Duration;

/** What a function can and cannot have if servers run its calls (rule 72). */
public final class ServerFunctions {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The memory size of every such function, which its usage is multiplied by. */
    public static final int MEMORY_MB = 1;

    private ServerFunctions() {}

    /**
     * Returns the settings of a new function, whose routes send its servers HTTP or Lambda's
     * events.
     */
    public static FunctionSettings defaults(
            final String tenant, final String name, final boolean takesHttp) {
        return FunctionSettings.defaults(tenant, name)
                .with(
                        draft -> {
                            draft.kind = SandboxKind.SERVER;
                            draft.memoryMb = MEMORY_MB;
                            draft.code = takesHttp ? PassThrough.CODE : "";
                            draft.timeoutNs = TIMEOUT.toNanos();
                        });
    }

    public static boolean hasServers(final FunctionSettings function) {
        return function.kind() == SandboxKind.SERVER;
    }

    /** Returns whether the routes to {@code NAME} or {@code NAME:ALIAS} must pass HTTP through. */
    public static boolean takesHttp(
            final Catalog catalog, final String tenant, final String function) {
        final FunctionInfo found =
                catalog.find(new FunctionName(tenant, function.split(":", 2)[0]));
        return found != null && found.settings().takesHttp();
    }

    /** Makes the routes that are older than a function of attached servers pass HTTP through. */
    public static void passRoutesThrough(
            final Catalog catalog, final String tenant, final String function) {
        FunctionFiles.access(
                () ->
                        new SiteCatalog(catalog.storage, false)
                                .change(
                                        tenant,
                                        "pass-routes-through:" + function,
                                        sites ->
                                                sites.replaceAll(
                                                        (name, site) ->
                                                                site.passingHttpTo(
                                                                        callee ->
                                                                                callee
                                                                                        .split(
                                                                                                ":",
                                                                                                2)[
                                                                                        0]
                                                                                        .equals(
                                                                                                function)))));
    }

    /** Keeps a later function of this name from inheriting the keys of a deleted pool. */
    static void forgetPool(final Catalog catalog, final FunctionName name) {
        FunctionFiles.access(
                () -> {
                    new PoolCatalog(catalog.storage).put(name.tenant(), name.name(), Pool.PLAIN);
                    return null;
                });
    }

    /** Returns the error for an attempt to give such a function code, or what belongs to code. */
    public static UserError takesNoCode(final FunctionSettings function) {
        return lacks(
                function,
                "code, runtime, layers or variables: change them on the servers, or deploy the code under another name");
    }

    public static UserError takesNoProvisioning(final FunctionSettings function) {
        return lacks(
                function, "provisioned concurrency: the slots of its servers are always ready");
    }

    /** Throws if the change does not suit the function, which the cluster would not explain. */
    static void check(final FunctionSettings current, final Change change) {
        if (change instanceof final Change.Deploy deploy) {
            check(current, deploy);
        }
        if (hasServers(current) && change.publishes()) {
            throw lacks(
                    current,
                    "versions: to replace a server, attach the new one and then detach the old one");
        }
    }

    private static void check(final FunctionSettings current, final Change.Deploy deploy) {
        final FunctionSettings wanted = deploy.settings();
        if (!hasServers(current)) {
            if (hasServers(wanted)) {
                throw isNotForServers(current);
            }
        } else if (!hasServers(wanted)) {
            throw takesNoCode(current);
        } else if (wanted.memoryMb() != MEMORY_MB) {
            throw lacks(current, "memory size: the servers use their own memory");
        } else if (wanted.provisionedConcurrency() > 0) {
            throw takesNoProvisioning(current);
        } else if (deploy.options().perSandbox() > 1) {
            throw lacks(current, "calls per sandbox: use 'berth servers attach --slots'");
        }
    }

    /** Returns the error for an attempt to give servers to another kind of function. */
    public static UserError isNotForServers(final FunctionSettings function) {
        return new UserError(
                "function %s/%s runs in sandboxes, so it cannot have servers: choose another name, or delete it first"
                        .formatted(function.tenant(), function.name()));
    }

    private static UserError lacks(final FunctionSettings function, final String what) {
        return new UserError(
                "function %s/%s runs on servers, so it has no %s"
                        .formatted(function.tenant(), function.name(), what));
    }
}
