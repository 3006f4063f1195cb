package io.berth.node.roster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.VoteEncoder;
import io.aeron.logbuffer.Header;
import io.berth.control.ControlChannel;
import io.berth.node.member.MemberList;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.Roster;
import io.berth.node.member.RosterFile;
import io.berth.node.storage.SnapshotBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacementRulesTest {
    private static final Roster FIRST = Roster.parse("2,1,127.0.0.9,new,old,127.0.0.3");
    private static final Roster SECOND = Roster.parse("2,2,127.0.0.8,newer,new,127.0.0.9");

    @TempDir private Path dir;

    @Test
    void shouldMergeReplacementsInAnyOrderAndKeepThemAcrossARestart() throws IOException {
        assertEquals(FIRST.merge(SECOND), SECOND.merge(FIRST));
        final NodeConfiguration node = NodeConfiguration.load(settings(0, 3));
        final ControlChannel channel = node.otherNodes(() -> null).get(1);
        node.memberList().adopt(FIRST);
        node.memberList().adopt(SECOND);
        node.memberList().adopt(FIRST);

        assertEquals("127.0.0.8:1", channel.address());
        assertEquals(
                "0=127.0.0.1:1,1=127.0.0.2:1,2=127.0.0.8:1",
                NodeConfiguration.load(settings(0, 3)).ingress());
        assertEquals(
                "127.0.0.7:1",
                NodeConfiguration.load(settings(0, 7)).member(2).ingress(),
                "an address that the operator chose stays");
    }

    @Test
    void shouldIgnoreADamagedRoster() throws IOException {
        NodeConfiguration.load(settings(0, 3)).memberList().adopt(FIRST);
        final Path file = dir.resolve(RosterFile.NAME);
        Files.writeString(file, Files.readString(file).replace("0.9", "0.1"));
        assertEquals(Roster.EMPTY, RosterFile.read(dir).roster());
    }

    @Test
    void shouldInstallASuccessorOnlyAtItsAddressAndWithoutData() throws IOException {
        assertThrows(IOException.class, () -> HostRoster.install(settings(2, 3), FIRST));
        final Path file = settings(2, 9);
        HostRoster.install(file, FIRST);
        for (final String name : List.of(SnapshotBackup.RECORDING_LOG, SnapshotBackup.CATALOG)) {
            Files.createDirectories(dir.resolve(name).getParent());
            Files.writeString(dir.resolve(name), "data");
        }
        HostRoster.install(file, FIRST);

        final MemberList members = NodeConfiguration.load(file).memberList();
        members.adopt(FIRST);
        assertFalse(members.isReplaced());
        members.adopt(SECOND);
        assertTrue(members.isReplaced());
        assertTrue(
                assertThrows(IOException.class, () -> HostRoster.install(settings(2, 8), SECOND))
                        .getMessage()
                        .contains("holds a Raft log"));
    }

    @Test
    void shouldAdmitASuccessorOnlyWhenAMajorityEnforcesTheReplacementOrAllKnowOfIt() {
        final Confirmations reports = new Confirmations(2, List.of(0, 1, 2, 3, 4));
        reports.add(
                IntStream.of(0, 1, 3, 4)
                        .mapToObj(id -> report(id, Roster.EMPTY, Roster.EMPTY))
                        .toList());
        assertFalse(reports.excludePredecessors(Roster.EMPTY, 1));

        reports.add(
                List.of(
                        report(0, FIRST, FIRST),
                        report(1, FIRST, FIRST),
                        report(3, FIRST, Roster.EMPTY)));
        assertEquals(Set.of(4), reports.missing(FIRST));
        assertFalse(reports.excludePredecessors(FIRST, 1), "3, 4 and the old host could elect 4");

        reports.add(List.of(report(3, FIRST, FIRST)));
        assertTrue(reports.excludePredecessors(FIRST, 1));
        reports.add(List.of(report(3, FIRST, Roster.EMPTY), report(4, FIRST, Roster.EMPTY)));
        assertTrue(reports.excludePredecessors(FIRST, 1));
    }

    @Test
    void shouldSuspendNoFurtherMemberAfterARestartAndTakeNoConfirmationFromTheOldHost() {
        final Confirmations reports = new Confirmations(0, List.of(0, 1, 2, 3, 4));
        assertEquals(Set.of(2, 4), reports.stillMissing(FIRST, Set.of(2, 4)));
        reports.add(List.of(report(2, FIRST, FIRST), report(4, FIRST, FIRST)));
        assertEquals(Set.of(2), reports.stillMissing(FIRST, Set.of(2, 4)));
        assertFalse(reports.areMajority(FIRST));
    }

    @Test
    void shouldDropTheVotesOfAnOldHostAndOfASuspendedMember() throws IOException {
        final MemberList members = NodeConfiguration.load(settings(0, 3)).memberList();
        assertTrue(counts(members, 2, 77));
        members.adopt(SECOND);
        assertEquals(
                List.of(false, false, true, true),
                List.of(
                        counts(members, 2, 77),
                        counts(members, 2, 1),
                        counts(members, 2, 2),
                        counts(members, 1, 77)));
        members.enforce(SECOND, Set.of(1));
        assertFalse(counts(NodeConfiguration.load(settings(0, 3)).memberList(), 1, 77));
    }

    private static boolean counts(
            final MemberList members, final int voter, final int initialTermId) {
        final UnsafeBuffer vote = new UnsafeBuffer(new byte[64]);
        new VoteEncoder()
                .wrapAndApplyHeader(vote, 0, new MessageHeaderEncoder())
                .followerMemberId(voter);
        final List<Header> passed = new ArrayList<>();
        new ConsensusGuard(members, (buffer, offset, length, frame) -> passed.add(frame))
                .onFragment(vote, 0, vote.capacity(), new Header(initialTermId, 16));
        return !passed.isEmpty();
    }

    private static RosterReport report(final int id, final Roster roster, final Roster enforced) {
        return new RosterReport(id, 0, "", roster, enforced);
    }

    private Path settings(final int id, final int lastHost) throws IOException {
        final String members =
                IntStream.range(0, 3)
                        .mapToObj(
                                one ->
                                        "%s,%s:1,%<s:2,%<s:3,%<s:4,%<s:5"
                                                .formatted(
                                                        one,
                                                        "127.0.0."
                                                                + (one == 2 ? lastHost : one + 1)))
                        .collect(Collectors.joining("|"));
        return Files.write(
                dir.resolve("node.properties"),
                List.of(
                        "berth.node.id=" + id,
                        "berth.cluster.members=" + members,
                        "berth.node.dir=" + dir));
    }
}
