package io.berth.ops.command;

import io.berth.ops.cli.Checks;
import io.berth.wire.TenantIds;
import picocli.CommandLine.Option;

/** The tenant ID of a call. */
public final class TenantIdOption {
    @Option(
            names = "--tenant-id",
            paramLabel = "ID",
            description =
                    "The call's tenant ID, for a function with --tenant-isolation. It is unrelated to --tenant.")
    private String id;

    /** Returns the ID, or an empty string if none was given. Throws if it is not valid. */
    public String value() {
        return id == null ? "" : Checks.valid(() -> TenantIds.require(id));
    }
}
