package io.berth.registry.join;

import io.berth.config.AddressText;
import io.berth.json.Json;
import io.berth.schemas.protocol.KeyRole;
import io.berth.storage.Sha256;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A host that wants to join.
 *
 * @param address its IP address, in brackets for IPv6.
 * @param user tells the operators of one machine apart; empty on a server.
 * @param replaces the address of the dead node's host that it replaces, or an empty string.
 * @param keys the public key for each of its roles.
 */
public record Applicant(
        String address, String user, String replaces, SortedMap<HostRole, String> keys) {
    private static final int ID_LENGTH = 24;

    public Applicant {
        if (!AddressText.isLiteral(address)
                || !user.matches("[\\w.-]{0,15}")
                || keys.isEmpty()
                || !replaces.isEmpty() && !keys.containsKey(HostRole.NODE)) {
            throw new IllegalArgumentException("the host's address, user or roles are invalid");
        }
    }

    public static Applicant of(
            final String address,
            final String user,
            final String replaces,
            final Map<HostRole, Identity> identities) {
        final SortedMap<HostRole, String> keys = new TreeMap<>();
        identities.forEach((role, identity) -> keys.put(role, identity.publicKey().toString()));
        return new Applicant(address, user, replaces, keys);
    }

    /** Returns a digest of all fields, so that only the very same request counts as a repeat. */
    String id() {
        return Sha256.of(Json.bytes(List.of(address, user, replaces, keys)))
                .substring(0, ID_LENGTH);
    }

    boolean has(final HostRole role) {
        return keys.containsKey(role);
    }

    PublicKey key(final HostRole role) {
        return PublicKey.parse(keys.get(role));
    }

    /** Returns the keys to authorise. A node enrols its own. */
    List<Grant> grants() {
        return keys.keySet().stream()
                .filter(role -> role != HostRole.NODE)
                .map(this::grant)
                .toList();
    }

    private Grant grant(final HostRole role) {
        final String name = role.keyName(address);
        return switch (role) {
            case WORKER -> Grant.of(name, key(role), KeyRole.WORKER);
            case FRONT_END -> Grant.of(name, key(role), KeyRole.OWNER, Grant.ALL_TENANTS);
            default ->
                    Grant.of(
                            user.isEmpty() ? name : name + '-' + user, key(role), KeyRole.OPERATOR);
        };
    }
}
