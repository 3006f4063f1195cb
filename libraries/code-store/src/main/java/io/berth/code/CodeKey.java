package io.berth.code;

import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Identifies a file in the code store. Tenants share no files, so the digest is not enough. */
public record CodeKey(String tenant, String digest) {
    private static final int TENANT_DIGITS = 32;
    private static final Pattern FILE_NAME = Pattern.compile("[0-9a-f]{32}-[0-9a-f]{64}");

    /**
     * @throws BadCode if the tenant is empty or the digest is malformed.
     */
    public CodeKey {
        if (tenant.isEmpty() || !Sha256.isDigest(digest)) {
            throw new BadCode("code is named by a tenant and a SHA-256 digest of 64 digits");
        }
    }

    /** Returns a file name that is safe in a path, whatever the tenant's name contains. */
    public String fileName() {
        return tenantPrefix() + digest;
    }

    /** Returns the prefix that the names of all the tenant's files share. */
    String tenantPrefix() {
        return prefixOf(tenant);
    }

    /** Whether a stored file belongs to the tenant. */
    public static boolean isOfTenant(final Path file, final String tenant) {
        return file.getFileName().toString().startsWith(prefixOf(tenant));
    }

    private static String prefixOf(final String tenant) {
        return Sha256.of(tenant.getBytes(StandardCharsets.UTF_8)).substring(0, TENANT_DIGITS) + '-';
    }

    public static boolean isFileName(final String name) {
        return FILE_NAME.matcher(name).matches();
    }

    /** Whether a stored file's content matches the digest in its name. */
    public static boolean isIntact(final Path file) throws IOException {
        return isNamedAfter(file, Sha256.of(file));
    }

    static boolean isNamedAfter(final Path file, final String digest) {
        return file.toString().endsWith('-' + digest);
    }

    @Override
    public String toString() {
        return "code " + digest.substring(0, 12) + " of tenant " + tenant;
    }
}
