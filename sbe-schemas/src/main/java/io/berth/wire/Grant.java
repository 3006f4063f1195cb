package io.berth.wire;

import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.KeyState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;

/**
 * A public key that a cluster knows, with its holder's permissions.
 *
 * @param name the holder's name; for a worker, its {@code berth.worker.name}.
 * @param tenants the sorted tenants of a caller or an owner; empty for other roles.
 */
public record Grant(
        String name, PublicKey key, KeyRole role, List<String> tenants, KeyState state) {
    /** Stands for all present and future tenants. Nodes below feature level 4 may not know it. */
    public static final String ALL_TENANTS = "/all";

    public static final int ALL_TENANTS_LEVEL = 4;

    private static final int MAX_TENANT_BYTES = 512;

    /**
     * @throws IllegalArgumentException with a one-line reason if a field is invalid.
     */
    public Grant {
        checkName(name);
        if (role.value() > KeyRole.NODE.value() || state.value() > KeyState.WITHDRAWN.value()) {
            throw new IllegalArgumentException("this version knows no such role or state");
        }
        tenants = List.copyOf(new TreeSet<>(tenants));
        if (tenants.isEmpty() == (role == KeyRole.CALLER || role == KeyRole.OWNER)) {
            throw new IllegalArgumentException(
                    tenants.isEmpty()
                            ? "a caller or an owner needs tenants"
                            : "only callers and owners have tenants");
        }
        if (!tenants.stream().allMatch(NameText::isPossible)
                || String.join("\n", tenants).getBytes(StandardCharsets.UTF_8).length
                        > MAX_TENANT_BYTES) {
            throw new IllegalArgumentException(
                    "a tenant's name has 1 to 64 bytes, and those of one key 512 together");
        }
    }

    /** Returns a grant in the state CURRENT. */
    public static Grant of(
            final String name, final PublicKey key, final KeyRole role, final String... tenants) {
        return new Grant(name, key, role, List.of(tenants), KeyState.CURRENT);
    }

    /** Creates a grant from the fields of a message, given in message order. */
    public static Grant read(
            final KeyRole role,
            final KeyState state,
            final String name,
            final String key,
            final String tenants) {
        return new Grant(name, PublicKey.parse(key), role, tenants.lines().toList(), state);
    }

    /**
     * @throws IllegalArgumentException if this is not a valid name for a key.
     */
    public static void checkName(final String name) {
        if (!NameText.isPossible(name)
                || name.chars()
                        .anyMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c))) {
            throw new IllegalArgumentException(
                    "the name of a key has 1 to 64 bytes and no white space");
        }
    }

    /** Returns the tenants separated by newlines, as messages carry them. */
    public String tenantLines() {
        return String.join("\n", tenants);
    }

    /** Whether the holder is a caller or an owner of this tenant. */
    public boolean covers(final String tenant) {
        return tenants.contains(tenant)
                || tenants.contains(ALL_TENANTS) && !tenant.equals(NameText.CLUSTER_TENANT);
    }

    public boolean isWithdrawn() {
        return state == KeyState.WITHDRAWN;
    }

    public boolean mayDoEverything() {
        return role == KeyRole.OPERATOR || role == KeyRole.NODE;
    }

    /** Returns a copy with a different key and state. */
    public Grant with(final PublicKey newKey, final KeyState newState) {
        return new Grant(name, newKey, role, tenants, newState);
    }

    /** Only an operator names keys, so an ordinary owner cannot pose as a front end. */
    public boolean isFrontEnd() {
        return role == KeyRole.OWNER && (name.equals("front-end") || name.startsWith("front-end-"));
    }
}
