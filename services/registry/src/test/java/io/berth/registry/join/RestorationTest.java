package io.berth.registry.join;

import static io.berth.registry.join.TokenLedgerTest.host;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.node.storage.BackupManifest;
import io.berth.node.storage.SnapshotBackup;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyOrder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestorationTest {
    @TempDir private Path directory;

    @Test
    void shouldRevokeTheKeysOnTheOldHostsAndNoOthers() throws IOException {
        final Applicant fresh = host("10.0.9.1", "", HostRole.NODE);
        final AccessList list =
                new KeyPlan(AccessList.OPEN)
                        .admit(host("10.0.0.1", "", HostRole.NODE), false)
                        .admit(host("10.0.0.2", "", HostRole.WORKER), false)
                        .admit(
                                Applicant.of(
                                        "10.0.0.77",
                                        "bob",
                                        "",
                                        Map.of(HostRole.OPERATOR, Identity.generate())),
                                false)
                        .admit(fresh, false)
                        .result()
                        .enrol(2, Identity.generate().publicKey())
                        .add(
                                Grant.of(
                                        "worker-by-hand",
                                        Identity.generate().publicKey(),
                                        KeyRole.WORKER))
                        .add(
                                Grant.of(
                                        "operator-10.0.0.1-ann",
                                        Identity.generate().publicKey(),
                                        KeyRole.OPERATOR));

        assertEquals(
                Set.of(
                        "node#2",
                        "worker-10.0.0.1",
                        "front-end-10.0.0.1",
                        "operator-10.0.0.1",
                        "operator-10.0.0.1-ann",
                        "worker-10.0.0.2"),
                Restoration.revocations(list, List.of(fresh)).stream()
                        .map(KeyOrder::name)
                        .collect(Collectors.toSet()));
    }

    @Test
    void shouldKeepNothingOfATransferThatEndsAtAnyByte() throws IOException {
        final Restoration first = new Restoration(directory.resolve("first"));
        final Restoration second = new Restoration(directory.resolve("second"));
        for (final String name :
                List.of(
                        SnapshotBackup.CATALOG,
                        SnapshotBackup.RECORDING_LOG,
                        BackupManifest.FILE)) {
            Files.createDirectories(first.backup().resolve(name).getParent());
            Files.writeString(first.backup().resolve(name), "some content");
        }
        final ByteArrayOutputStream sent = new ByteArrayOutputStream();
        first.send(sent);
        final int endsAt = sent.toString(StandardCharsets.ISO_8859_1).indexOf("end");

        assertTrue(endsAt > 100);
        for (int length = 0; length < endsAt; length++) {
            final byte[] part = Arrays.copyOf(sent.toByteArray(), length);
            assertThrows(EOFException.class, () -> second.receive(new ByteArrayInputStream(part)));
            try (Stream<Path> files = Files.walk(second.directory())) {
                assertFalse(files.anyMatch(Files::isRegularFile));
            }
        }
    }
}
