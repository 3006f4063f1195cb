package io.berth.registry.join;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** What a host does in a cluster. Each role has its own key. The ordinals are part of tokens. */
public enum HostRole {
    /** A node with its event store member. */
    NODE,
    WORKER,
    FRONT_END,
    OPERATOR;

    /**
     * Returns the roles that a token of this role can give. A node's host may do anything in any
     * case.
     */
    public Set<HostRole> granted() {
        return this == NODE ? EnumSet.allOf(HostRole.class) : EnumSet.of(this);
    }

    /** Returns the name of this role's key on a host. */
    public String keyName(final String host) {
        return this + "-" + host.replaceAll("[\\[\\]]", "").replace(':', '.');
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
