package io.berth.code;

import io.berth.control.ControlException;

/**
 * A tenant's code quota, as it applies to one new file.
 *
 * @param megabytes the maximum size of the tenant's files on a node, in MiB; 0 means no quota.
 * @param isDocument whether the file holds settings rather than code. Settings may exceed the quota
 *     a little, because even deleting a version can store a settings file.
 */
public record CodeQuota(long megabytes, boolean isDocument) {
    public static final CodeQuota NONE = new CodeQuota(0, false);

    private static final long DOCUMENT_MARGIN_MB = 16;

    boolean allows(final long bytes) {
        return bytes <= (megabytes + (isDocument ? DOCUMENT_MARGIN_MB : 0)) << 20;
    }

    ControlException refusal(final String tenant, final long storedBytes, final long moreBytes) {
        return new ControlException(
                ControlException.FULL,
                ("tenant %s stores %d KiB of code, and %d KiB more would exceed its quota of %d MB: delete functions, versions or layers and wait 2 minutes, "
                                + "or raise the quota with 'berth tenants set --code-quota'")
                        .formatted(tenant, storedBytes >> 10, moreBytes >> 10, megabytes));
    }
}
