package io.berth.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.control.ControlException;
import io.berth.json.Json;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodeStoreTest {
    private static final int THREE_FILES = 3 * (32 << 10);

    @TempDir private Path dir;
    private final List<String> said = new ArrayList<>();
    private long nowNs;
    private long spare = Long.MAX_VALUE;
    private CodeStore store;

    @BeforeEach
    void open() {
        store =
                new CodeStore(
                        dir.resolve("code"), THREE_FILES, () -> spare, () -> nowNs, said::add);
    }

    private static CodeKey key(final byte... bytes) {
        return new CodeKey("shop", Sha256.of(bytes));
    }

    private CodeKey put(final byte... bytes) throws IOException {
        assertTrue(store.write(key(bytes), store.offer(key(bytes), bytes.length), 0, bytes));
        return key(bytes);
    }

    private Set<CodeKey> after(final long ns, final CodeKey... roots) throws IOException {
        nowNs += ns;
        return store.mark(List.of(roots), List.of());
    }

    private Path file(final CodeKey key) {
        return dir.resolve("code").resolve(key.fileName());
    }

    private void assertHolds(final CodeKey... keys) throws IOException {
        assertEquals(
                Stream.of(keys).map(this::file).collect(Collectors.toSet()),
                Set.copyOf(FileTrees.list(dir.resolve("code"))));
    }

    @Test
    void shouldNameAFileOnlyWhenItIsWholeAndRight() throws IOException {
        final CodeKey key = key(new byte[] {1, 2});
        assertThrows(
                IOException.class, () -> store.write(key, store.offer(key, 2), 0, new byte[2]));
        assertThrows(
                IOException.class, () -> store.write(key, store.offer(key, 2), 2, new byte[1]));
        assertHolds();

        final long id = store.offer(key, 2);
        assertFalse(store.write(key, id, 0, new byte[] {1}));
        assertFalse(store.write(key, id, 0, new byte[] {1}));
        assertThrows(
                IOException.class,
                () -> store.write(new CodeKey("other", key.digest()), id, 0, new byte[1]));
        assertFalse(store.has(key));
        assertTrue(store.write(key, id, 1, new byte[] {2}));
        assertTrue(store.write(key, id, 1, new byte[] {2}));
        assertEquals(0, store.offer(key, 2));
        assertHolds(key);
    }

    @Test
    void shouldDropUploadsThatStandStillOrMetARestart() throws IOException {
        store.offer(key(), THREE_FILES);
        assertThrows(ControlException.class, () -> put((byte) 1));
        after(CodeStore.SHORT_GRACE_NS);
        final CodeKey whole = put((byte) 1);
        store.offer(key(), 1);

        open();

        assertTrue(store.has(whole));
        assertHolds(whole);
    }

    @Test
    void shouldKeepWhatTheStateOrItsNewestSnapshotNames() throws IOException {
        final CodeKey archive = put((byte) 1);
        final CodeKey manifest = put(manifest(archive));
        final CodeKey unnamed = put((byte) 2);

        after(CodeStore.GRACE_NS - 1, manifest);
        store.onSnapshot();
        assertHolds(archive, manifest, unnamed);
        after(1, manifest);
        after(CodeStore.GRACE_NS);
        assertHolds(archive, manifest);
        store.onSnapshot();
        after(0);
        assertHolds();
    }

    @Test
    void shouldKeepALayerWhileATenantOrAFunctionNamesIt() throws IOException {
        final CodeKey layer = put((byte) 1);
        final String json = "{\"layers\":{\"a\":[{\"archive\":\"%s\"},{\"archive\":\"%s\"}]}}";
        final CodeKey document =
                put(
                        json.formatted(layer.digest(), key((byte) 2).digest())
                                .getBytes(StandardCharsets.UTF_8));
        nowNs += CodeStore.GRACE_NS;
        assertEquals(
                Set.of(key((byte) 2), key((byte) 3)),
                store.mark(List.of(), List.of(document, key((byte) 3))));
        assertHolds(layer, document);

        final CodeKey manifest = put(manifest(key((byte) 4), layer));
        assertEquals(Set.of(key((byte) 4)), after(CodeStore.GRACE_NS, manifest));
        assertHolds(layer, manifest);

        after(CodeStore.GRACE_NS);
        assertHolds();
    }

    @Test
    void shouldKeepATenantsLayersWhileItsNewDocumentIsMissing() throws IOException {
        final CodeKey layer = put((byte) 1);
        final CodeKey former =
                put(
                        "{\"archive\":\"%s\"}"
                                .formatted(layer.digest())
                                .getBytes(StandardCharsets.UTF_8));
        store.mark(List.of(), List.of(former));
        final List<CodeKey> newer = List.of(key((byte) 2));
        for (int i = 0; i < 2; i++) {
            nowNs += CodeStore.GRACE_NS;
            assertEquals(Set.copyOf(newer), store.mark(List.of(), newer));
            assertHolds(layer, former);
        }

        put((byte) 2);
        nowNs += CodeStore.GRACE_NS;
        store.mark(List.of(), newer);
        assertHolds(newer.get(0));
    }

    @Test
    void shouldMakeRoomOnlyOfWhatIsKnownToBeUnused() throws IOException {
        final CodeKey used = put((byte) 1);
        put((byte) 2);
        nowNs++;
        final CodeKey younger = put((byte) 3);
        nowNs += CodeStore.SHORT_GRACE_NS;
        assertEquals(
                ControlException.FULL,
                assertThrows(ControlException.class, () -> put((byte) 4)).status());

        after(0, used);

        assertHolds(used, younger, put((byte) 4));
        spare = 0;
        assertTrue(
                assertThrows(ControlException.class, () -> put((byte) 5))
                        .getMessage()
                        .contains("its disk"));
    }

    @Test
    void shouldKeepAndRepairTheLayersOfAnImageWhileAFunctionHasIt() throws IOException {
        final byte[] layer = {1};
        final byte[] image =
                "{\"image\":\"\",\"layers\":[{\"parts\":[{\"archive\":\"%s\"}]}]}"
                        .formatted(key(layer).digest())
                        .getBytes(StandardCharsets.UTF_8);
        final CodeKey manifest = put(manifest(key(image)));
        assertEquals(Set.of(key(image)), after(0, manifest));
        final CodeKey description = put(image);
        assertEquals(Set.of(key(layer)), after(0, manifest));
        assertFalse(store.hold(description));

        put(layer);

        assertTrue(store.hold(description));
        assertEquals(Set.of(), after(CodeStore.GRACE_NS, manifest));
        assertHolds(manifest, description, key(layer));
        Files.writeString(file(description), "rot");
        assertEquals(Set.of(description), after(0, manifest));
        after(CodeStore.GRACE_NS);
        assertHolds();
    }

    @Test
    void shouldMissWhatIsDamagedOrDeleted() throws IOException {
        final CodeKey archive = put((byte) 1);
        final CodeKey manifest = put(manifest(archive));
        assertEquals(Set.of(), after(0, manifest));
        Files.writeString(file(archive), "rot");
        assertEquals(Set.of(), after(TimeUnit.DAYS.toNanos(1), manifest));

        store.scrub(length -> true);

        assertEquals(Set.of(archive), after(0, manifest));
        assertEquals(1, said.size());
        Files.delete(file(manifest));
        assertEquals(Set.of(manifest), after(0, manifest));
        Files.writeString(file(put((byte) 1)), "rot");
        assertTrue(CodeKey.isIntact(file(put((byte) 1))), "deploying again mends it");
    }

    @Test
    void shouldCountATenantsFilesAndUploadsAgainstItsQuota() throws IOException {
        store = new CodeStore(dir.resolve("code"), 1L << 30, () -> spare, () -> nowNs, said::add);
        final CodeQuota quota = new CodeQuota(1, false);
        final int allButOneFile = (1 << 20) - (32 << 10);
        final CodeKey used = put((byte) 1);
        final CodeKey unused = put((byte) 2);
        final CodeKey foreign = new CodeKey("other", used.digest());
        store.write(foreign, store.offer(foreign, 1), 0, new byte[] {1});
        assertThrows(ControlException.class, () -> store.offer(key(), allButOneFile, quota));

        after(CodeStore.SHORT_GRACE_NS, used);
        assertThrows(ControlException.class, () -> store.offer(key(), allButOneFile + 1, quota));
        assertHolds(used, unused, foreign);
        store.offer(key(), allButOneFile, quota);

        assertFalse(store.has(unused));
        assertTrue(store.has(foreign));
        assertThrows(ControlException.class, () -> store.offer(key((byte) 3), 1, quota));
        assertEquals(0, store.offer(used, 1, quota));
    }

    private static byte[] manifest(final CodeKey archive, final CodeKey... layers) {
        final ObjectNode json =
                Json.object().put("tenant", "shop").put("archive", archive.digest());
        for (int i = 0; i < layers.length; i++) {
            json.put("layer." + i + ".archive", layers[i].digest());
        }
        return Json.bytes(json);
    }
}
