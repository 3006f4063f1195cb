package io.berth.registry.join;

import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the keys that {@code berth init} and {@code berth join} have left on the disks of servers.
 */
public final class HostKeys {
    private HostKeys() {}

    /** Returns the addresses of the hosts that have or had a node, a worker or a front end. */
    public static Set<String> hostsIn(final AccessList list) {
        return list.grants().stream()
                .flatMap(
                        grant ->
                                Stream.of(HostRole.values())
                                        .flatMap(role -> role.hostOf(grant.name()).stream()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the names of the valid keys with which users of these hosts are operators. */
    public static List<String> operatorsOn(final AccessList list, final Set<String> hosts) {
        return list.grants().stream()
                .filter(grant -> grant.role() == KeyRole.OPERATOR && !grant.isWithdrawn())
                .map(Grant::name)
                .filter(
                        name ->
                                hosts.stream()
                                        .map(HostRole.OPERATOR::keyName)
                                        .anyMatch(
                                                own ->
                                                        name.equals(own)
                                                                || name.startsWith(own + '-')))
                .distinct()
                .toList();
    }
}
