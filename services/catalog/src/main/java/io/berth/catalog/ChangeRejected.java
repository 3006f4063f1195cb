package io.berth.catalog;

import io.berth.aws.FunctionName;
import io.berth.errors.Failure;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.Qualifier;

/** A change to a function has had no effect. A front end words the reason as Lambda does. */
public final class ChangeRejected extends Failure {
    public final FunctionName function;
    public final RejectReason reason;

    ChangeRejected(final FunctionName function, final RejectReason reason) {
        super(
                switch (reason) {
                    case UNKNOWN_FUNCTION -> Kind.NOT_FOUND;
                    case TOO_MANY_FUNCTIONS -> Kind.STORAGE_FULL;
                    default -> Kind.CONFLICT;
                },
                "cannot change function %s/%s (%s): %s"
                        .formatted(
                                function.tenant(), function.inCluster(), reason, explain(reason)));
        this.function = function;
        this.reason = reason;
    }

    private static String explain(final RejectReason reason) {
        return switch (reason) {
            case ALREADY_EXISTS ->
                    "it was changed at the same time: check 'berth functions versions', then try again";
            case TOO_MANY_FUNCTIONS ->
                    "a function has at most %s versions and %s aliases, which count toward the cluster's function limit: delete some"
                            .formatted(Qualifier.MAX_VERSIONS, Qualifier.MAX_ALIASES);
            case PROVISIONED_TOO_HIGH ->
                    "the provisioned sandboxes of all versions together would exceed the concurrency limit";
            case RESERVED_TOO_HIGH ->
                    "its reserved concurrency is more than the tenant has left: lower it, or raise the tenant's limit with 'berth tenants set'";
            case UNSUPPORTED_VERSION ->
                    "the cluster needs a higher feature level, see berth cluster status";
            default -> "the cluster rejected it";
        };
    }
}
