package io.berth.registry.join;

import io.berth.client.AdminClient;
import io.berth.client.AdminReply;
import io.berth.client.Handovers;
import io.berth.client.WorkerInfo;
import io.berth.config.IngressEndpoints;
import io.berth.control.ControlException;
import io.berth.errors.Failure;
import io.berth.node.member.MemberEndpoints;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import io.berth.wire.PublicKey;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The steps with which a host leaves its cluster. Each can be repeated. An operator's command takes
 * them itself, and a node takes them for a host that has only its own keys.
 *
 * @param host its IP address, in brackets for IPv6.
 * @param roles those whose keys are revoked.
 */
public record Departure(String host, Set<HostRole> roles) {
    /**
     * The keys that this step has revoked, and the operators' keys of the host that remain valid.
     */
    public record Keys(List<String> revoked, List<String> kept) {}

    /** What is left on the host's worker. A worker that is gone holds nothing. */
    public record Remainder(boolean isDrained, int sandboxes, int busy) {
        public static final Remainder NONE = new Remainder(true, 0, 0);
    }

    /** Returns the departure of a host with all its keys, also those of its users. */
    public static Departure of(final String host) {
        return new Departure(
                host, EnumSet.of(HostRole.WORKER, HostRole.FRONT_END, HostRole.OPERATOR));
    }

    /** Returns the departure that a key may ask for, which ends only its own role. */
    static Departure ofKey(final Grant grant) throws ControlException {
        final HostRole role =
                grant != null && grant.role() == KeyRole.WORKER
                        ? HostRole.WORKER
                        : HostRole.FRONT_END;
        // A key with another name may be shared by several hosts.
        return Optional.ofNullable(grant)
                .filter(key -> key.role() == KeyRole.WORKER || key.role() == KeyRole.OWNER)
                .flatMap(key -> role.hostOf(key.name()))
                .map(host -> new Departure(host, Set.of(role)))
                .orElseThrow(
                        () ->
                                refusal(
                                        "this key is not one that 'berth join' gave to a worker or front end: use 'berth workers drain' and 'berth keys withdraw'"));
    }

    /** Returns the name of the host's worker. */
    public String worker() {
        return HostRole.WORKER.keyName(host);
    }

    /** Throws unless the host has once joined, which the keys show even if they are revoked. */
    public void requireJoined(final AccessList list) throws ControlException {
        if (list.grants().stream().map(Grant::name).noneMatch(keyNames()::contains)) {
            throw refusal(
                    "no worker, front end or node has joined from "
                            + host
                            + ": see 'berth keys list'");
        }
    }

    /** Throws if one of the nodes at these endpoints is on the host, whether or not it runs now. */
    public void requireNoNode(final String ingress) throws ControlException {
        if (IngressEndpoints.addresses(ingress).stream()
                .map(MemberEndpoints::host)
                .anyMatch(host::equals)) {
            throw refusal(
                    host
                            + " has one of the cluster's nodes, so it cannot leave: first replace that node with 'berth join --replace', or remove it with 'berth cluster resize'");
        }
    }

    /** Drains the worker, if there is one. Calls that still run at the deadline are stopped. */
    public void drain(final Handovers.Session leader, final Duration deadline) {
        if (!roles.contains(HostRole.WORKER)
                || remainder(leader.ask(AdminClient::listWorkers)).isEmpty()) {
            return;
        }
        final AdminReply reply =
                new Handovers(leader)
                        .ofAllFunctions(
                                () -> leader.ask(admin -> admin.drainWorker(worker(), deadline)));
        if (!reply.isDone() && reply.reason() != RejectReason.UNKNOWN_WORKER) {
            throw new Failure("cannot drain " + worker() + ": " + reply.reason());
        }
    }

    /**
     * Returns nothing for a dead worker. Its calls keep their slots until they must be over, since
     * its host may only be cut off.
     */
    public Optional<Remainder> remainder(final List<WorkerInfo> workers) {
        return workers.stream()
                .filter(one -> one.name().equals(worker()) && one.state() != WorkerState.DEAD)
                .map(one -> new Remainder(one.drained(), one.sandboxes(), one.busy()))
                .findFirst();
    }

    /** Returns whether the host has a front end that can still get certificates. */
    public boolean hasFrontEnd(final AccessList list) {
        return list.current(HostRole.FRONT_END.keyName(host)) != null;
    }

    /**
     * Revokes the keys that are still valid. If the cluster would refuse one of them, it revokes
     * none.
     *
     * @param spared a key that the caller still needs, or null.
     */
    public Keys revoke(final Handovers.Session leader, final PublicKey spared)
            throws ControlException {
        final KeyPlan plan = plan(leader.ask(admin -> admin.keys().list().list()), spared);
        for (final KeyOrder order : plan.orders()) {
            leader.ask(
                    admin -> {
                        admin.keys().change(order);
                        return order;
                    });
        }
        return keysOf(plan);
    }

    KeyPlan plan(final AccessList list, final PublicKey spared) throws ControlException {
        final Grant own = spared == null ? null : list.find(spared);
        final KeyPlan whole = new KeyPlan(list);
        final KeyPlan plan = new KeyPlan(list);
        final Set<String> names = new LinkedHashSet<>(keyNames());
        if (roles.contains(HostRole.OPERATOR)) {
            names.addAll(operatorsIn(list));
        }
        for (final String name : names) {
            whole.revoke(name);
            if (own == null || !own.name().equals(name)) {
                plan.revoke(name);
            }
        }
        return plan;
    }

    Keys keysOf(final KeyPlan plan) {
        return new Keys(
                plan.orders().stream().map(KeyOrder::name).toList(), operatorsIn(plan.result()));
    }

    /** Returns the valid keys with which root and other users have joined from the host. */
    private List<String> operatorsIn(final AccessList list) {
        final String operator = HostRole.OPERATOR.keyName(host);
        return list.grants().stream()
                .filter(grant -> !grant.isWithdrawn())
                .map(Grant::name)
                .filter(name -> name.equals(operator) || name.startsWith(operator + '-'))
                .distinct()
                .toList();
    }

    private List<String> keyNames() {
        return roles.stream().sorted().map(role -> role.keyName(host)).toList();
    }

    private static ControlException refusal(final String reason) {
        return new ControlException(ControlException.REFUSED, reason);
    }
}
