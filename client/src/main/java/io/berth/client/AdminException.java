package io.berth.client;

import io.berth.schemas.protocol.SandboxKind;
import java.util.function.Supplier;

/** An admin request timed out or was rejected. The message is a single line. */
public final class AdminException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isNotAllowed;

    public AdminException(final String message) {
        this(message, false);
    }

    AdminException(final String message, final boolean isNotAllowed) {
        super(message);
        this.isNotAllowed = isNotAllowed;
    }

    /** Sends a deployment, and says what an owner can do if the cluster denies it a jar. */
    static AdminReply deploying(
            final FunctionSettings settings, final Supplier<AdminReply> request) {
        try {
            return request.get();
        } catch (final AdminException denied) {
            if (denied.isNotAllowed && settings.kind() == SandboxKind.HANDLER) {
                throw new AdminException(
                        "only an operator may put a jar into the workers' JVMs, where it can read the cluster's keys: add --isolated, or use an operator's key",
                        true);
            }
            throw denied;
        }
    }

    /** Whether the key's role or tenants forbid the request. */
    public boolean isNotAllowed() {
        return isNotAllowed;
    }
}
