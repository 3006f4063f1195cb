package io.berth.wire;

import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.KeyState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The keys that a cell knows, in the order in which they came, and whether it requires one.
 * Immutable. A change that is repeated changes nothing more; one that is refused throws an {@link
 * IllegalArgumentException} of one line.
 */
public final class AccessList {
    /** Of a cell that was told nothing. */
    public static final AccessList OPEN = new AccessList(List.of(), false);

    /** Beyond these the oldest withdrawn key is forgotten. Those of nodes always have room. */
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

    /** Null where the key is null or not known. */
    public Grant find(final PublicKey key) {
        return byKey.get(key);
    }

    /** The current key of this name; null: there is none. */
    public Grant current(final String name) {
        return grants.stream()
                .filter(grant -> grant.name().equals(name) && grant.state() == KeyState.CURRENT)
                .findFirst()
                .orElse(null);
    }

    /** Why the holder of a key, or of none (null), gets no session; null: it gets one. */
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

    /** With a new holder, or with other rights for one that has this name and key. */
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

    /** With a newer key for a holder, whose older ones count until they are withdrawn. */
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

    /** With the keys of a holder ended, all or the replaced ones. */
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

    /** With keys required, or not. */
    public AccessList require(final boolean required) {
        return new AccessList(grants, required).operated();
    }

    /** With this key in the place of the one that a node had. Never refused. */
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

    /** Returns this list without the key of a node that is no longer a member. Never refused. */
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
