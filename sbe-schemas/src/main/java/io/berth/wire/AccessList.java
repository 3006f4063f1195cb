package io.berth.wire;

import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.KeyState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The immutable list of a cluster's keys, oldest first, and whether a key is required. Changes are
 * idempotent. A rejected change throws a one-line {@link IllegalArgumentException}.
 */
public final class AccessList {
    /** The initial list, which has no keys and requires none. */
    public static final AccessList OPEN = new AccessList(List.of(), false);

    /** At this limit a new key replaces the oldest revoked key. Node keys are always accepted. */
    static final int MAX_KEYS = 4_096;

    private final List<Grant> grants;
    private final Map<PublicKey, Grant> byKey = new HashMap<>();
    private final boolean isRequired;

    AccessList(final List<Grant> grants, final boolean isRequired) {
        this.grants = List.copyOf(grants);
        this.isRequired = isRequired;
        for (final Grant grant : grants) {
            byKey.put(grant.key(), grant);
        }
    }

    public List<Grant> grants() {
        return grants;
    }

    public boolean isRequired() {
        return isRequired;
    }

    /** Returns the key's grant, or null if the key is null or unknown. */
    public Grant find(final PublicKey key) {
        return byKey.get(key);
    }

    /** Returns the grant of the current key with this name, or null. */
    public Grant current(final String name) {
        return grants.stream()
                .filter(grant -> grant.name().equals(name) && grant.state() == KeyState.CURRENT)
                .findFirst()
                .orElse(null);
    }

    /** Returns why a peer with this key (null for none) is denied a session, or null if allowed. */
    public Refusal refusal(final PublicKey key) {
        final Grant grant = find(key);
        if (grant != null) {
            return grant.isWithdrawn() ? Refusal.WITHDRAWN_KEY : null;
        }
        if (!isRequired) {
            return null;
        }
        return key == null ? Refusal.NO_KEY : Refusal.UNKNOWN_KEY;
    }

    /** Returns a copy with a new key holder, or with new permissions for an existing holder. */
    public AccessList add(final Grant grant) {
        final String name = grant.name();
        check(
                grant.role() != KeyRole.NODE && name.indexOf('#') < 0,
                "names with # are those of nodes, which enrol by themselves");
        final Grant known = current(name);
        if (known == null) {
            return append(grant);
        }
        check(
                known.key().equals(grant.key()),
                name + " has another key: 'berth keys rotate' gives it a new one");
        return change(name, old -> grant.with(old.key(), old.state())).operated();
    }

    /** Returns a copy with a new key for a holder. Older keys stay valid until they are revoked. */
    public AccessList rotate(final String name, final PublicKey key) {
        checkHolder(name);
        final Grant known = current(name);
        check(
                known != null,
                "the key of " + name + " was revoked: authorise a new one with 'berth keys add'");
        return known.key().equals(key)
                ? this
                : change(name, old -> old.with(old.key(), KeyState.REPLACED))
                        .append(known.with(key, KeyState.CURRENT));
    }

    /** Returns a copy in which all of a holder's keys, or only the replaced keys, are revoked. */
    public AccessList withdraw(final String name, final boolean replacedOnly) {
        checkHolder(name);
        return change(
                        name,
                        old ->
                                replacedOnly && old.state() == KeyState.CURRENT
                                        ? old
                                        : old.with(old.key(), KeyState.WITHDRAWN))
                .operated();
    }

    /** Returns a copy that does or does not require a key. */
    public AccessList require(final boolean required) {
        return new AccessList(grants, required).operated();
    }

    /** Returns a copy in which this key replaces the node's previous key. Never throws. */
    public AccessList enrol(final int nodeId, final PublicKey key) {
        if (find(key) != null) {
            return this;
        }
        final Grant node = Grant.of("node#" + nodeId, key, KeyRole.NODE);
        final List<Grant> all = new ArrayList<>(grants);
        all.removeIf(grant -> grant.name().equals(node.name()));
        all.add(node);
        return new AccessList(all, isRequired);
    }

    /** Returns a copy without the key of a node that is no longer a member. Never throws. */
    public AccessList forgetNode(final String name) {
        final List<Grant> all = new ArrayList<>(grants);
        all.removeIf(grant -> grant.role() == KeyRole.NODE && grant.name().equals(name));
        return new AccessList(all, isRequired);
    }

    /** Returns the names of the keys of nodes that are not among these members. */
    public List<String> nodesOtherThan(final List<Integer> memberIds) {
        final List<String> members = memberIds.stream().map(id -> "node#" + id).toList();
        return grants.stream()
                .filter(grant -> grant.role() == KeyRole.NODE && !members.contains(grant.name()))
                .map(Grant::name)
                .toList();
    }

    private AccessList append(final Grant grant) {
        final Grant known = find(grant.key());
        if (known != null) {
            throw new IllegalArgumentException(
                    (known.isWithdrawn()
                                    ? "this key was revoked for "
                                    : "this key already belongs to ")
                            + known.name()
                            + ": 'berth keys make FILE' creates another");
        }
        final List<Grant> all = new ArrayList<>(grants);
        if (all.size() >= MAX_KEYS) {
            check(
                    all.remove(all.stream().filter(Grant::isWithdrawn).findFirst().orElse(null)),
                    "a cluster can have at most "
                            + MAX_KEYS
                            + " keys: revoke one with 'berth keys withdraw'");
        }
        all.add(grant);
        return new AccessList(all, isRequired);
    }

    private AccessList change(final String name, final UnaryOperator<Grant> change) {
        final List<Grant> all = new ArrayList<>(grants);
        all.replaceAll(
                old -> old.name().equals(name) && !old.isWithdrawn() ? change.apply(old) : old);
        return new AccessList(all, isRequired);
    }

    private AccessList operated() {
        check(
                !isRequired
                        || grants.stream()
                                .anyMatch(
                                        grant ->
                                                grant.role() == KeyRole.OPERATOR
                                                        && !grant.isWithdrawn()),
                "no operator would have access: first run 'berth keys add NAME KEY --role"
                        + " operator'");
        return this;
    }

    private void checkHolder(final String name) {
        Grant.checkName(name);
        check(
                grants.stream().anyMatch(grant -> grant.name().equals(name)),
                "no key has the name " + name + ": see 'berth keys list'");
        check(
                name.indexOf('#') < 0,
                "a node generates a new key when it starts without node.key in its directory");
    }

    private static void check(final boolean holds, final String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
