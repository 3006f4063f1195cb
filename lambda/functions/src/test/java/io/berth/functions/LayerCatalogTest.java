package io.berth.functions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.catalog.TenantDocuments;
import io.berth.catalog.TenantStorage;
import io.berth.code.BadCode;
import io.berth.code.StoredDocument;
import io.berth.control.ControlException;
import io.berth.functions.LayerVersion.Details;
import io.berth.manifest.Layer;
import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import io.berth.storage.Sha256;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LayerCatalogTest {
    private static final String ARN = "arn:aws:lambda:eu-west-1:000000000000:layer:";

    private final Storage storage = new Storage();
    private final LayerCatalog catalog = new LayerCatalog(storage);
    private Archive archive;

    private interface Step {
        void run() throws IOException;
    }

    /** A cluster in memory, in which something can happen just before the next change. */
    private static final class Storage implements TenantStorage {
        final Map<String, String> digests = new HashMap<>();
        final Map<String, byte[]> files = new HashMap<>();
        boolean losesNextReply;
        int cellEpoch = 1;
        Step beforeNextChange = () -> {};

        @Override
        public int versionFloor() {
            return Qualifier.versionFloor(cellEpoch);
        }

        @Override
        public String digest(final String tenant) {
            return digests.getOrDefault(tenant, "");
        }

        @Override
        public boolean replace(
                final String tenant, final String expected, final String digest, final String note)
                throws IOException {
            final Step step = beforeNextChange;
            beforeNextChange = () -> {};
            step.run();
            if (!digest(tenant).equals(expected)) {
                return false;
            }
            digests.put(tenant, digest);
            final boolean isLost = losesNextReply;
            losesNextReply = false;
            return !isLost;
        }

        @Override
        public byte[] get(final String tenant, final String digest) {
            return files.get(digest);
        }

        @Override
        public String put(final String tenant, final byte[] document) {
            files.put(Sha256.of(document), document);
            return Sha256.of(document);
        }

        @Override
        public void put(final String tenant, final String digest, final Path zip) {
            files.put(digest, new byte[0]);
        }
    }

    @BeforeEach
    void pack(@TempDir final Path dir) throws IOException {
        final Path python = Files.createDirectories(dir.resolve("layer/python"));
        Files.writeString(python.resolve("a.py"), "x");
        Files.writeString(python.resolve("b.py"), "x");
        archive = new SourceTree(python.getParent()).pack(dir.resolve("layer.zip"));
    }

    private long publish(final String name) throws IOException {
        return catalog.publish("shop", name, archive, Details.NONE).layer().version();
    }

    private List<String> titles() throws IOException {
        return catalog.list("shop").stream().map(one -> one.layer().title()).toList();
    }

    private String refusal(final String... names) {
        return assertThrows(BadCode.class, () -> catalog.resolve("shop", List.of(names), List.of()))
                .getMessage();
    }

    private byte[] document() {
        return storage.get("shop", storage.digest("shop"));
    }

    @Test
    void shouldNotIssueANumberAgainThatARestoreHasForgotten() throws IOException {
        assertEquals(1, publish("old"));
        final String backup = storage.digest("shop");
        assertEquals(List.of(2L, 1L), List.of(publish("old"), publish("new")));

        storage.digests.put("shop", backup);
        storage.cellEpoch++;

        assertEquals(
                List.of(1_000_001L, 1_000_002L, 1_000_001L),
                List.of(publish("old"), publish("old"), publish("new")));
    }

    @Test
    void shouldKeepWhatWasPublishedAndNameItsZipToTheNodes() throws IOException {
        final Details details = new Details("d\u00e9", "MIT", List.of("python3.12"), List.of());
        final LayerVersion published = catalog.publish("shop", "archive", archive, details);

        assertEquals(
                new Layer("archive", 1, archive.digest(), archive.bytes(), 2), published.layer());
        assertEquals(details, published.details());
        assertEquals(List.of(published), catalog.list("shop"));
        assertEquals(List.of(), catalog.list("other"));
        assertTrue(storage.files.containsKey(archive.digest()));
        assertEquals(Set.of(archive.digest()), StoredDocument.archivesAnywhereIn(document()));

        assertTrue(catalog.delete("shop", "archive", 1));
        assertFalse(catalog.delete("shop", "archive", 1));
        assertEquals(Set.of(), StoredDocument.archivesAnywhereIn(document()));
    }

    @Test
    void shouldLoseNothingToARivalPublisher() throws IOException {
        storage.beforeNextChange =
                () -> new LayerCatalog(storage).publish("shop", "a", archive, Details.NONE);

        assertEquals(2, publish("a"));
        assertEquals(List.of("a:2", "a:1"), titles());
    }

    @Test
    void shouldApplyAChangeOnceIfItsResendIsRejected() throws IOException {
        storage.losesNextReply = true;
        assertEquals(1, publish("a"));
        assertEquals(List.of("a:1"), titles());

        storage.losesNextReply = true;
        final LayerVersion before = catalog.list("shop").get(0);
        final LayerVersion after =
                catalog.changePolicy("shop", "a", 1, one -> Map.of("s" + one.policy().size(), "{}"))
                        .orElseThrow();
        assertEquals(Map.of("s0", "{}"), after.policy());
        assertNotEquals(before.revisionId(), after.revisionId());

        storage.losesNextReply = true;
        assertTrue(catalog.delete("shop", "a", 1));
    }

    @Test
    void shouldNeverReuseANumberNorKeepEveryDeletedName() throws IOException {
        for (int i = 0; i < LayerCatalog.MAX_DELETED_NAMES; i++) {
            catalog.delete("shop", "l" + i, publish("l" + i));
        }
        catalog.delete("shop", "l1", publish("l1"));
        assertEquals(1, publish("new"));

        catalog.delete("shop", "new", 1);

        assertEquals(
                LayerCatalog.MAX_DELETED_NAMES,
                new TenantDocuments(storage).read("shop", "layers").path("last").size());
        assertEquals(List.of(2L, 3L, 2L), List.of(publish("l0"), publish("l1"), publish("new")));
    }

    @Test
    void shouldKeepOtherSectionsAndStillDeleteWhenTheDocumentIsFull() throws IOException {
        publish("a");
        final TenantDocuments documents = new TenantDocuments(storage);
        final String filler = "x".repeat(StoredDocument.MAX_BYTES - document().length - 50);
        documents.change("shop", "routes", section -> section.put("filler", filler).toString());

        assertEquals(
                ControlException.FULL,
                assertThrows(ControlException.class, () -> publish("a")).status());
        assertTrue(catalog.delete("shop", "a", 1));
        assertEquals(2, publish("a"));
        assertEquals(filler, documents.read("shop", "routes").path("filler").asText());
    }

    @Test
    void shouldResolveNamesAndArnsInOrderAndKeepADeletedVersion() throws IOException {
        publish("a");
        publish("b");
        final List<Layer> layers =
                catalog.resolve("shop", List.of(" b:1 ", ARN + "a:1"), List.of());
        assertEquals(List.of("b:1", "a:1"), layers.stream().map(Layer::title).toList());

        catalog.delete("shop", "a", 1);

        assertEquals(layers, catalog.resolve("shop", List.of("b:1", "a:1"), layers));
        assertEquals("Layer version " + ARN + "a:1 does not exist.", refusal(ARN + "a:1"));
    }

    @Test
    void shouldSayWhyLayersCannotBeUsed() throws IOException {
        publish("a");
        publish("a");

        assertEquals("layer a needs a version: the newest is a:2", refusal("a"));
        assertEquals(
                "Cannot reference more than 5 layers.",
                refusal("a:1", "b:1", "c:1", "d:1", "e:1", "f:1"));
        assertTrue(refusal("a:1", "a:2").endsWith("a:1 and a:2 are versions of the same layer."));
        assertTrue(refusal("a:latest").startsWith("a layer version is NAME:VERSION"));
        assertTrue(refusal("a b:1").startsWith("a layer's name is"));
        assertTrue(
                refusal("arn:aws:lambda:us-east-1:017000801446:layer:a:1")
                        .contains("berth layers publish"));
        assertTrue(
                refusal("arn:aws:lambda:::awslayer:AmazonLinux1803")
                        .contains("berth layers publish"));
        final List<Layer> large =
                List.of(new Layer("big", 1, archive.digest(), 1, Archive.MAX_UNPACKED_BYTES - 1));
        assertThrows(BadCode.class, () -> catalog.resolve("shop", List.of("a:1", "big:1"), large));
    }

    @Test
    void shouldRecoverFromADocumentThatAnOwnerHasSpoilt() throws IOException {
        for (final String spoilt :
                List.of(
                        "",
                        "{",
                        "[]",
                        "{\"layers\":7}",
                        "{\"layers\":{\"versions\":{\"a\":{\"x\":{},\"9\":1}}}}")) {
            storage.digests.put(
                    "shop", storage.put("shop", spoilt.getBytes(StandardCharsets.UTF_8)));

            assertEquals(List.of(), titles());
            publish("a");
            assertEquals(List.of("a:1"), titles());
        }
    }
}
