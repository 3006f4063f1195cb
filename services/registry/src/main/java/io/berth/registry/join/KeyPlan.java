package io.berth.registry.join;

import io.berth.control.ControlException;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The changes that authorise a host's keys and revoke those of the host that it replaces. */
final class KeyPlan {
    private final List<KeyOrder> orders = new ArrayList<>();
    private AccessList list;

    KeyPlan(final AccessList list) {
        this.list = list;
    }

    /** Plans what is still missing, and throws if the cluster would refuse any of it. */
    KeyPlan admit(final Applicant host, final boolean isReplacing) throws ControlException {
        final List<String> retired = new ArrayList<>();
        if (isReplacing) {
            Stream.of(HostRole.WORKER, HostRole.FRONT_END, HostRole.OPERATOR)
                    .forEach(role -> retired.add(role.keyName(host.replaces())));
        }
        for (final Grant grant : host.grants()) {
            final Grant known = list.find(grant.key());
            if (known != null && known.isWithdrawn()) {
                throw refusal(
                        "the key of "
                                + known.name()
                                + " was revoked: delete its file (usually "
                                + usualFileOf(grant)
                                + "), and join with a new token");
            }
            if (retired.remove(grant.name()) && list.current(grant.name()) != null) {
                takeOver(grant);
            } else if (known == null && list.current(grant.name()) != null) {
                throw refusal(
                        "%s already has another key: if that one is lost, run 'berth keys withdraw %<s'"
                                .formatted(grant.name()));
            } else if (known == null
                    || known.role() != grant.role()
                    || grant.role() == KeyRole.WORKER && !known.name().equals(grant.name())) {
                add(KeyOrder.add(grant));
            }
        }
        for (final String name : retired) {
            // The operator of a server that has moved keeps its key.
            final Grant old = list.current(name);
            if (old != null && !host.keys().containsValue(old.key().toString())) {
                revoke(name);
            }
        }
        return this;
    }

    /** Gives a host the names of its address, which a restored cluster may know with other keys. */
    KeyPlan reclaim(final Applicant host) throws ControlException {
        for (final Grant grant : host.grants()) {
            if (list.find(grant.key()) == null && list.current(grant.name()) != null) {
                takeOver(grant);
            }
        }
        return this;
    }

    /** A rotation never leaves the cluster without an operator. */
    private void takeOver(final Grant grant) throws ControlException {
        add(KeyOrder.rotate(grant.name(), grant.key()));
        add(KeyOrder.withdraw(grant.name(), true));
    }

    void revoke(final String name) throws ControlException {
        if (list.current(name) != null) {
            add(KeyOrder.withdraw(name, false));
        }
    }

    private void add(final KeyOrder order) throws ControlException {
        try {
            list = order.applyTo(list);
            orders.add(order);
        } catch (final IllegalArgumentException ex) {
            throw refusal(ex.getMessage());
        }
    }

    List<KeyOrder> orders() {
        return orders;
    }

    /** Returns the keys as they will be. */
    AccessList result() {
        return list;
    }

    /**
     * Returns the host of the front end that has joined last, preferably among those with these
     * names, or an empty string.
     */
    String frontEnd(final Set<String> connected) {
        return list.grants().stream()
                .filter(
                        grant ->
                                !grant.isWithdrawn() && grant.tenants().contains(Grant.ALL_TENANTS))
                .sorted(Comparator.comparing(grant -> connected.contains(grant.name())))
                .flatMap(grant -> HostRole.FRONT_END.hostOf(grant.name()).stream())
                .reduce("", (earlier, later) -> later);
    }

    private static ControlException refusal(final String reason) {
        return new ControlException(ControlException.REFUSED, reason);
    }

    private static String usualFileOf(final Grant grant) {
        return switch (grant.role()) {
            case WORKER -> "/var/lib/berth/worker/worker.key";
            case OWNER -> "/var/lib/berth/front-end/front-end.key";
            default -> "~/.config/berth/key";
        };
    }
}
