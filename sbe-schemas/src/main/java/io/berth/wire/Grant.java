package io.berth.wire;

import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.KeyState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;

/**
 * A public key that a cell knows, and what its holder may do.
 *
 * @param name of the holder; that of a worker is its {@code berth.worker.name}.
 * @param tenants of a caller or an owner, sorted; others have none.
 */
public record Grant(
        String name, PublicKey key, KeyRole role, List<String> tenants, KeyState state) {
    private static final int MAX_TENANT_BYTES = 512;

    /**
     * @throws IllegalArgumentException with one line that says what would be right.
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

    /** Of a current key. */
    public static Grant of(
            final String name, final PublicKey key, final KeyRole role, final String... tenants) {
        return new Grant(name, key, role, List.of(tenants), KeyState.CURRENT);
    }

    /** From the fields of a message, in their order. */
    public static Grant read(
            final KeyRole role,
            final KeyState state,
            final String name,
            final String key,
            final String tenants) {
        return new Grant(name, PublicKey.parse(key), role, tenants.lines().toList(), state);
    }

    /**
     * @throws IllegalArgumentException where no key can have this name.
     */
    public static void checkName(final String name) {
        if (!NameText.isPossible(name)
                || name.chars()
                        .anyMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c))) {
            throw new IllegalArgumentException(
                    "the name of a key has 1 to 64 bytes and no white space");
        }
    }

    /** As messages have them. */
    public String tenantLines() {
        return String.join("\n", tenants);
    }

    public boolean isWithdrawn() {
        return state == KeyState.WITHDRAWN;
    }

    public boolean mayDoEverything() {
        return role == KeyRole.OPERATOR || role == KeyRole.NODE;
    }

    /** The same holder and rights. */
    public Grant with(final PublicKey newKey, final KeyState newState) {
        return new Grant(name, newKey, role, tenants, newState);
    }
}
