package io.berth.ops.doctor;

import io.berth.node.group.NodeNeeds;
import io.berth.node.member.NodeProfile;
import java.util.Set;

/**
 * The requirements against which a host is checked.
 *
 * @param configured true if the needs come from a settings file, false for a profile's defaults.
 */
public record Wanted(NodeNeeds needs, boolean configured) {
    NodeProfile profile() {
        return needs.profile();
    }

    int pathThreads() {
        return profile().pathThreads(needs.links().isOn()).size();
    }

    Set<String> spinningThreads() {
        return profile().spinningThreads(needs.links().isOn());
    }

    boolean lowLatency() {
        return needs.profile() == NodeProfile.LOW_LATENCY;
    }
}
