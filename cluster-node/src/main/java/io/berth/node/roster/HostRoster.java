package io.berth.node.roster;

import io.berth.config.ProcessProperties;
import io.berth.config.SettingsFile;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.MemberList;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.Roster;
import io.berth.node.member.RosterFile;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Changes the roster and the generation of a host whose node and event store member are stopped.
 */
public final class HostRoster {
    private HostRoster() {}

    /**
     * Makes this host the successor that the roster names for its node. It fetches the roster
     * itself. Idempotent.
     */
    public static void install(final Path nodeSettings, final Roster roster) throws IOException {
        final NodeConfiguration node = NodeConfiguration.load(nodeSettings);
        final Roster.Successor successor = roster.successors().get(node.nodeId());
        if (successor == null
                || !successor.host().equals(MemberEndpoints.host(node.self().ingress()))) {
            throw new IOException(
                    "%s describes node %s at %s, which replaces no host: correct its list of nodes"
                            .formatted(nodeSettings, node.nodeId(), node.self().ingress()));
        }
        if (node.memberList().generation() != successor.generation()) {
            requireEmpty(node.nodeDir());
            final Path ofMember = Membership.eventStoreSettings(nodeSettings);
            if (Files.exists(ofMember)) {
                requireEmpty(
                        ProcessProperties.load(ofMember)
                                .requiredPath("berth.node.dir", "the member's directory"));
            }
        }

        SettingsFile.set(
                nodeSettings, MemberList.GENERATION, Integer.toString(successor.generation()));
    }

    /**
     * With older data, the host would vote without the entries that its predecessor has
     * acknowledged.
     */
    private static void requireEmpty(final Path nodeDir) throws IOException {
        if (Membership.hasData(nodeDir)) {
            throw new IOException(
                    nodeDir
                            + " holds a Raft log, but a host that replaces another must start without one: move that directory away");
        }
    }

    /** Returns whether the member knows of a replacement. */
    public static boolean exists(final NodeConfiguration member) {
        return !member.memberList().roster().isEmpty() || member.memberList().generation() > 0;
    }

    /**
     * Writes the current addresses into the settings and forgets all replacements, because a
     * restore or resize chooses the hosts again.
     */
    public static void dissolve(final Path settings, final NodeConfiguration member)
            throws IOException {
        SettingsFile.set(settings, MemberEndpoints.KEY, MemberEndpoints.format(member.members()));
        SettingsFile.set(settings, MemberList.GENERATION, null);
        if (Files.exists(member.nodeDir())) {
            DurableFiles.delete(member.nodeDir().resolve(RosterFile.NAME));
        }
    }
}
