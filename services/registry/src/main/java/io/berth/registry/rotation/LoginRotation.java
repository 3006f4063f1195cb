package io.berth.registry.rotation;

import io.berth.client.transport.KeyFinder;
import io.berth.control.ControlChannel;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.node.member.MemberEndpoints;
import io.berth.registry.join.HostKeys;
import io.berth.registry.keys.KeyExpiries;
import io.berth.registry.rotation.RotationMessages.Heard;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.KeyState;
import io.berth.tls.CertificateMarks;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyOrder;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Replaces the keys with which hosts log in, since a copy of a disk has those too. A key stays
 * valid until its successor is in use.
 */
final class LoginRotation {
    private final RotationContext context;
    private final RotatingNodes nodes;
    private final RotatingServices services;

    /** The new public key of each service, once the cluster knows it. */
    private final Map<String, String> offered = new HashMap<>();

    private final Set<String> replaced = new TreeSet<>();
    private final Set<String> revoked = new TreeSet<>();
    private final Map<String, String> kept = new TreeMap<>();
    private final List<KeyOrder> orders = new ArrayList<>();
    private AccessList list;

    LoginRotation(
            final RotationContext context,
            final RotatingNodes nodes,
            final RotatingServices services) {
        this.context = context;
        this.nodes = nodes;
        this.services = services;
    }

    /** Returns what it adds to the command's report. */
    Map<String, Object> run() {
        apply();
        for (final ControlChannel node : nodes.all()) {
            context.require(
                    () ->
                            RotatingNodes.failureOf(
                                    node,
                                    any ->
                                            node.ask(
                                                    RotationMessages.NODE_KEY,
                                                    null,
                                                    RotationContext.RESPONSE_MS)));
        }
        context.lines().accept("All nodes have new keys.");
        replaceServiceKeys();
        context.lines().accept("Workers and front ends have new keys: " + replaced.size() + '.');

        replaceOperatorKeys();
        final List<String> operators =
                list.grants().stream()
                        .filter(
                                grant ->
                                        grant.role() == KeyRole.OPERATOR
                                                && !grant.isWithdrawn()
                                                && !replaced.contains(grant.name()))
                        .map(Grant::name)
                        .distinct()
                        .toList();
        if (!operators.isEmpty()) {
            context.lines()
                    .accept(
                            "These operators keep their keys, so revoke any that a server has: "
                                    + String.join(", ", operators));
        }
        kept.forEach(
                (name, reason) ->
                        context.warnings()
                                .accept(
                                        name
                                                + " keeps its key, because "
                                                + reason
                                                + ": replace it with 'berth keys rotate', or revoke it"));
        return Map.of("replacedKeys", replaced, "revokedKeys", revoked, "keptKeys", kept.keySet());
    }

    private void replaceServiceKeys() {
        services.await(this::takeOffer);
        rotate(offered);
        services.await(
                (name, reports) -> {
                    if (offered.containsKey(name)
                            && !reports.stream()
                                    .allMatch(
                                            heard ->
                                                    heard.key().equals(offered.get(name))
                                                            && !heard.report()
                                                                    .issuer()
                                                                    .isEmpty())) {
                        return "it does not use its new key";
                    }
                    return "";
                });
        offered.keySet().stream().filter(services.expected()::contains).forEach(replaced::add);
        // A client of the event store reads its key's file only once a second.
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        replaced.forEach(name -> orders.add(KeyOrder.withdraw(name, true)));
        apply();
        list.grants().stream()
                .filter(
                        grant ->
                                isOfService(grant)
                                        && !grant.isWithdrawn()
                                        && !replaced.contains(grant.name()))
                .forEach(grant -> kept.putIfAbsent(grant.name(), "it is down or behind"));
    }

    /** A second process with the key may be a thief's, which must not get the only valid one. */
    private String takeOffer(final String name, final List<Heard> reports) {
        final Grant grant = list.current(name);
        final String next = reports.get(0).report().nextKey();
        offered.remove(name);
        if (grant == null || !isOfService(grant) || reports.get(0).key().isEmpty()) {
            return "";
        }
        if (reports.size() > 1 || services.isShared(name)) {
            kept.put(name, "several processes use it");
        } else if (next.isEmpty()) {
            kept.put(name, "it may not write the key's file");
        } else {
            kept.remove(name);
            offered.put(name, next);
        }
        return "";
    }

    private static boolean isOfService(final Grant grant) {
        return grant.role() == KeyRole.WORKER || grant.isFrontEnd();
    }

    /**
     * No service can write the files of a server's users, so all but this command's key are
     * revoked.
     */
    private void replaceOperatorKeys() {
        final Set<String> hosts = HostKeys.hostsIn(list);
        nodes.all().forEach(node -> hosts.add(MemberEndpoints.host(node.address())));
        final Identity identity = context.cluster().identity();
        final Grant own = identity == null ? null : list.find(identity.publicKey());
        for (final String name : HostKeys.operatorsOn(list, hosts)) {
            if (own != null && own.name().equals(name)) {
                replaceOwnKey(name);
                continue;
            }
            final KeyOrder order = KeyOrder.withdraw(name, false);
            try {
                order.applyTo(list);
            } catch (final IllegalArgumentException last) {
                kept.put(name, "it is the last operator");
                continue;
            }
            orders.add(order);
            apply();
            revoked.add(name);
            context.lines()
                    .accept(
                            "Revoked "
                                    + name
                                    + ", whose file is on a server. Its user can delete ~/.config/berth/key and join as an operator.");
        }
    }

    private void replaceOwnKey(final String name) {
        final Path file =
                Objects.requireNonNullElseGet(
                        context.cluster().keyFile(),
                        () -> KeyFinder.fileFor(context.cluster().ingress()));
        final Identity next = Identity.generate();
        rotate(Map.of(name, next.publicKey().toString()));
        final Path former =
                file.resolveSibling(
                        file.getFileName() + ".before-" + CertificateMarks.idOf(next.publicKey()));
        try {

            Files.copy(file, former, StandardCopyOption.COPY_ATTRIBUTES);
            next.replace(file);
        } catch (final IOException ex) {
            throw new Failure(
                    "cannot write your new key to "
                            + file
                            + " ("
                            + Errors.reason(ex)
                            + "): correct that and repeat this command",
                    ex);
        }
        orders.add(KeyOrder.withdraw(name, true));
        apply();
        replaced.add(name);
        context.lines()
                .accept(
                        "Your key in "
                                + file
                                + " is replaced. The former is in "
                                + former
                                + ", in case another cluster knows it.");
    }

    /** Gives each name its new public key, which expires when the former would have. */
    private void rotate(final Map<String, String> keys) {
        context.withDocuments(
                documents -> {
                    final Map<String, Instant> expiries = KeyExpiries.read(documents);
                    for (final Grant grant : list.grants()) {
                        final Instant time = expiries.get(grant.key().toString());
                        if (time != null
                                && grant.state() == KeyState.CURRENT
                                && keys.containsKey(grant.name())) {
                            KeyExpiries.set(
                                    documents,
                                    grant.name(),
                                    PublicKey.parse(keys.get(grant.name())),
                                    time);
                        }
                    }
                });
        keys.forEach((name, key) -> orders.add(KeyOrder.rotate(name, PublicKey.parse(key))));
        apply();
    }

    /** Sends the pending orders, which can be repeated, and reads the resulting list. */
    private void apply() {
        context.require(
                () -> {
                    list =
                            context.withLeader(
                                    leader -> {
                                        orders.forEach(leader.keys()::change);
                                        return leader.keys().list().list();
                                    });
                    return Map.of();
                });
        orders.clear();
    }
}
