package io.berth.node.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.node.TestCluster;
import io.berth.node.storage.SnapshotBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MembershipTest {
    private final List<String> log = new ArrayList<>();
    private NodeConfiguration ofOne;
    private NodeConfiguration ofThree;
    private Path data;

    @BeforeEach
    void layOutDataWithoutARecord(@TempDir final Path dir) throws IOException {
        ofOne = new TestCluster(Files.createDirectory(dir.resolve("one")), 1).configuration(0);
        data = ofOne.nodeDir();
        final TestCluster three = new TestCluster(dir, 3);
        final Properties sameData = three.properties(0);
        sameData.setProperty("berth.node.dir", data.toString());
        ofThree = NodeConfiguration.load(three.write(sameData));
        Files.createDirectories(data.resolve("archive"));
        Files.createDirectories(data.resolve("cluster"));
        Files.writeString(data.resolve(SnapshotBackup.CATALOG), "catalog");
        Files.writeString(data.resolve(SnapshotBackup.RECORDING_LOG), "terms");
    }

    @Test
    void shouldOpenDataWithoutARecordAndThenRefuseAnotherCount() {
        Membership.check(ofThree, log::add);
        Membership.record(ofThree);
        Membership.check(ofThree, log::add);

        assertRefused("lists 1 node(s), but the cluster has 3", ofOne);
        assertEquals(List.of(), log);
    }

    @Test
    void shouldAllowAnotherCountBeforeThereIsALog() throws IOException {
        Membership.record(ofThree);
        Files.delete(data.resolve(SnapshotBackup.RECORDING_LOG));
        Membership.check(ofOne, log::add);
    }

    @Test
    void shouldWriteADamagedRecordAgain() throws IOException {
        Membership.record(ofThree);
        final Path record = data.resolve("cluster/members-mark.dat");
        Files.writeString(record, Files.readString(record).replace("0,1,2", "0,112"));

        Membership.check(ofThree, log::add);
        Membership.record(ofThree);

        assertTrue(log.get(0).contains("is damaged"), log::toString);
        assertRefused("the cluster has 3", ofOne);
    }

    @Test
    void shouldRefuseToStartWhileLockedForAResize() throws IOException {
        Files.createFile(data.resolve(Membership.RESIZE_LOCK));
        assertRefused("locked by 'berth cluster resize'", ofThree);
    }

    private void assertRefused(final String words, final NodeConfiguration configuration) {
        final NodeStartException refusal =
                assertThrows(
                        NodeStartException.class, () -> Membership.check(configuration, log::add));
        assertEquals(NodeStartException.EXIT_CONFIGURATION, refusal.exitCode());
        assertTrue(refusal.getMessage().contains(words), refusal::getMessage);
    }
}
