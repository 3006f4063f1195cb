package io.berth.ops.access;

import io.berth.ops.cli.ExpiryConverter;
import java.time.Instant;
import picocli.CommandLine.Option;

/** The restrictions of a new access key. */
public final class AccessKeyOptions {
    @Option(
            names = "--invoke-only",
            description = "The key can invoke the tenant's functions, but not read or change them.")
    public boolean isInvokeOnly;

    @Option(
            names = "--expires",
            paramLabel = "WHEN",
            converter = ExpiryConverter.class,
            description =
                    "When the key stops working: 90d, 12h, 2030-01-31 (at 00:00 UTC) or 2030-01-31T12:00:00Z (default: never).")
    public Instant expires;
}
