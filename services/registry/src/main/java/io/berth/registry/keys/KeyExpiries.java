package io.berth.registry.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.catalog.TenantDocuments;
import io.berth.errors.Failure;
import io.berth.registry.node.OwnNode;
import io.berth.schemas.protocol.KeyState;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import io.berth.wire.NameText;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * When keys expire, in a section of the cluster's document. The leader revokes each at its time.
 */
public final class KeyExpiries {
    public static final int FEATURE_LEVEL = 5;

    public static final String SECTION = "expiries";

    /** With 90 bytes each, they take at most a sixth of the document. */
    private static final int MAX_KEYS = 500;

    private KeyExpiries() {}

    /** Returns the times by the text of the public key. */
    public static Map<String, Instant> read(final TenantDocuments documents) throws IOException {
        return in(documents.read(NameText.CLUSTER_TENANT, SECTION));
    }

    private static Map<String, Instant> in(final JsonNode section) {
        final Map<String, Instant> times = new HashMap<>();
        section.forEachEntry((key, time) -> times.put(key, Instant.ofEpochSecond(time.asLong())));
        return times;
    }

    /**
     * Sets a key's expiry, or removes it if the time is null. The cluster need not know the key
     * yet.
     */
    public static void set(
            final TenantDocuments documents,
            final String name,
            final PublicKey key,
            final Instant time)
            throws IOException {
        documents.change(
                NameText.CLUSTER_TENANT,
                SECTION,
                section -> {
                    if (time == null) {
                        return section.remove(key.toString()) == null
                                ? null
                                : "expire-key:" + name + ":never";
                    }
                    if (section.put(key.toString(), time.getEpochSecond()).size() > MAX_KEYS) {
                        throw new Failure(
                                "at most "
                                        + MAX_KEYS
                                        + " keys can have an expiry: remove one with 'berth keys expire NAME never'");
                    }
                    return "expire-key:" + name + ':' + time;
                });
    }

    /** Revokes the keys whose time has come. The last operator's stays until there is another. */
    public static void enforce(final OwnNode node, final boolean leads) throws IOException {
        if (!leads) {
            return;
        }
        String refusal = "";
        for (final Map.Entry<String, Instant> expiry : in(node.section(SECTION)).entrySet()) {
            try {
                if (!expiry.getValue().isAfter(Instant.now())) {
                    revoke(node, PublicKey.parse(expiry.getKey()));
                }
            } catch (final IllegalArgumentException last) {
                refusal = last.getMessage();
            }
        }
        if (!refusal.isEmpty()) {
            throw new IOException(refusal);
        }
    }

    private static void revoke(final OwnNode node, final PublicKey key) throws IOException {
        final AccessList list = node.context().access().known();
        final Grant grant = list.find(key);
        final KeyOrder order =
                grant == null || grant.isWithdrawn()
                        ? null
                        : KeyOrder.withdraw(grant.name(), grant.state() != KeyState.CURRENT);
        if (order != null) {
            // The check spares a session every second for a key that must stay.
            order.applyTo(list);
        }
        node.withLeader(
                (leader, documents) -> {
                    if (order != null) {
                        leader.keys().change(order);
                        node.log()
                                .accept(
                                        "the key of "
                                                + grant.name()
                                                + " has expired, and is revoked");
                    }
                    documents.change(
                            NameText.CLUSTER_TENANT,
                            SECTION,
                            section ->
                                    section.remove(key.toString()) == null ? null : "key-expired");
                    return key;
                });
    }
}
