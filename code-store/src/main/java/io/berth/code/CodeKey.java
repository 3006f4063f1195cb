package io.berth.code;

import io.berth.control.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Names a file of the store. Tenants share none, so a digest alone leads nowhere. */
public record CodeKey(String tenant, String digest) {
    private static final int TENANT_DIGITS = 32;
    private static final Pattern FILE_NAME = Pattern.compile("[0-9a-f]{32}-[0-9a-f]{64}");

    /**
     * @throws BadCode where these are no name and no digest.
     */
    public CodeKey {
        if (tenant.isEmpty() || !Sha256.isDigest(digest)) {
            throw new BadCode("code is named by a tenant and a SHA-256 digest of 64 digits");
        }
    }

    /** Safe in a path whatever the tenant is called. */
    public String fileName() {
        return tenantPrefix() + digest;
    }

    /** What the names of all files of the tenant begin with. */
    String tenantPrefix() {
        return Sha256.of(tenant.getBytes(StandardCharsets.UTF_8)).substring(0, TENANT_DIGITS) + '-';
    }

    public static boolean isFileName(final String name) {
        return FILE_NAME.matcher(name).matches();
    }

    /** Whether a file of a store has the content that its name says. */
    public static boolean isIntact(final Path file) throws IOException {
        return file.toString().endsWith('-' + Sha256.of(file));
    }

    /** For people. */
    @Override
    public String toString() {
        return "code " + digest.substring(0, 12) + " of tenant " + tenant;
    }
}
