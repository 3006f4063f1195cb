package io.berth.client;

import java.util.List;

/**
 * The usage of a cluster's sessions.
 *
 * @param open the number of open sessions.
 * @param mostForCallers the number of open sessions at which callers are refused.
 * @param most the number of open sessions at which workers and operators are refused.
 * @param hosts the hosts with the most sessions, at most 12.
 */
public record SessionUse(int open, int mostForCallers, int most, List<Host> hosts) {
    /**
     * The sessions of one host.
     *
     * @param unknown sessions that have not yet sent anything to the current leader.
     */
    public record Host(String host, int callers, int workers, int operators, int unknown) {}
}
