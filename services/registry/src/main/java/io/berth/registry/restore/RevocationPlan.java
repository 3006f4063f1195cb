package io.berth.registry.restore;

import io.berth.registry.join.Restoration;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.KeyState;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The changes after which a restored list of keys allows nothing that the replaced list had taken
 * away. Keys that were added after the backup stay lost, unless a holder or the whole cluster would
 * be locked out without them.
 */
final class RevocationPlan {
    private static final int SUFFIX_LENGTH = 12;

    private final AccessList replaced;
    private final Set<String> revoked;
    private final List<KeyOrder> orders = new ArrayList<>();
    private AccessList list;

    /** {@code revoked} has the texts of the keys to revoke, among other IDs. */
    RevocationPlan(
            final AccessList restored, final AccessList replaced, final Set<String> revoked) {
        list = restored;
        this.replaced = replaced;
        this.revoked = revoked;
        final boolean closes = replaced.isRequired() && !restored.isRequired();
        for (final Grant newer : holdersIn(replaced)) {
            final Grant old = list.current(newer.name());
            if (closes || old != null && isRevoked(old)) {
                admit(newer);
            }
        }
        if (closes || list.isRequired()) {
            keepAnOperator();
        }
        holdersIn(list).forEach(this::narrow);
        list.grants().stream().filter(this::isRevoked).forEach(this::revoke);
        replaced.grants().stream().filter(Grant::isWithdrawn).forEach(this::remember);
        if (closes) {
            add(KeyOrder.require(true));
        }
    }

    private static List<Grant> holdersIn(final AccessList keys) {
        return keys.grants().stream()
                .filter(grant -> grant.state() == KeyState.CURRENT && grant.role() != KeyRole.NODE)
                .toList();
    }

    private boolean isRevoked(final Grant grant) {
        final Grant newer = replaced.find(grant.key());
        return revoked.contains(grant.key().toString()) || newer != null && newer.isWithdrawn();
    }

    private void admit(final Grant grant) {
        if (list.find(grant.key()) == null) {
            add(
                    list.current(grant.name()) == null
                            ? KeyOrder.add(grant)
                            : KeyOrder.rotate(grant.name(), grant.key()));
        }
    }

    /** A cluster that requires keys refuses to revoke or narrow its last operator's. */
    private void keepAnOperator() {
        if (!hasOperator()) {
            holdersIn(replaced).stream()
                    .filter(grant -> grant.role() == KeyRole.OPERATOR && !isRevoked(grant))
                    .forEach(this::makeOperator);
        }
        if (!hasOperator()) {
            makeOperator(
                    Grant.of(
                            Restoration.PLACEHOLDER,
                            Identity.generate().publicKey(),
                            KeyRole.OPERATOR));
        }
    }

    private void makeOperator(final Grant operator) {
        admit(operator);
        final Grant known = list.find(operator.key());
        if (known.state() == KeyState.CURRENT && known.role() != KeyRole.OPERATOR) {
            giveRights(known, operator);
        }
    }

    private boolean hasOperator() {
        return holdersIn(list).stream()
                .filter(grant -> grant.role() == KeyRole.OPERATOR && !isRevoked(grant))
                .map(grant -> replaced.find(grant.key()))
                .anyMatch(newer -> newer == null || newer.role() == KeyRole.OPERATOR);
    }

    private void narrow(final Grant old) {
        final Grant newer = replaced.find(old.key());
        if (newer != null && !isRevoked(old) && !includes(newer, old)) {
            giveRights(old, newer);
        }
    }

    private static boolean includes(final Grant wide, final Grant narrow) {
        return wide.mayDoEverything()
                || (wide.role() == narrow.role()
                                || wide.role() == KeyRole.OWNER && narrow.role() == KeyRole.CALLER)
                        && narrow.tenants().stream().allMatch(wide::covers);
    }

    private void giveRights(final Grant holder, final Grant rights) {
        add(KeyOrder.add(named(holder.name(), rights)));
    }

    private void revoke(final Grant grant) {
        if (grant.role() == KeyRole.NODE) {
            list = list.forgetNode(grant.name());
            orders.add(KeyOrder.withdraw(grant.name(), false));
        } else if (!list.find(grant.key()).isWithdrawn()) {
            add(KeyOrder.withdraw(grant.name(), grant.state() != KeyState.CURRENT));
        }
    }

    /**
     * Lists a revoked key that is newer than the backup. The cluster would otherwise accept it
     * while keys are optional, and the certificate of its worker in any case.
     */
    private void remember(final Grant grant) {
        if (list.find(grant.key()) == null) {
            final String text = grant.key().toString();
            final String name =
                    list.current(grant.name()) == null
                            ? grant.name()
                            : "revoked-" + text.substring(text.length() - SUFFIX_LENGTH);
            add(KeyOrder.add(named(name, grant)));
            add(KeyOrder.withdraw(name, false));
        }
    }

    private static Grant named(final String name, final Grant grant) {
        return new Grant(name, grant.key(), grant.role(), grant.tenants(), KeyState.CURRENT);
    }

    private void add(final KeyOrder order) {
        list = order.applyTo(list);
        orders.add(order);
    }

    List<KeyOrder> orders() {
        return orders;
    }

    /** Returns the keys as they will be. */
    AccessList result() {
        return list;
    }
}
