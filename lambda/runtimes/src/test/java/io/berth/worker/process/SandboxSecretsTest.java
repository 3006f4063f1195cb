package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.concurrent.Await;
import io.berth.manifest.SecretReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SandboxSecretsTest {
    private final FakeSecrets node = new FakeSecrets();
    private final List<String> retired = new CopyOnWriteArrayList<>();
    private SandboxSecrets secrets = new SandboxSecrets(node, Duration.ofHours(1));

    @BeforeEach
    void setSecrets() {
        node.set(10, Map.of("a", "old", "b", "old", "c", "old"));
    }

    @AfterEach
    void close() {
        secrets.close();
    }

    private String start(final String secret) throws Exception {
        return secrets.watch(() -> CompletableFuture.completedFuture(retired.add(secret)))
                .open(1, Map.of("V", new SecretReference(secret, "").toString()))
                .get("V");
    }

    private void announce(final long entries) {
        secrets.answer(Long.toString(entries).getBytes(UTF_8)).join();
    }

    @Test
    void shouldRetireOnlyTheSandboxesOfChangedAndDeletedSecretsOnce() throws Exception {
        start("a");
        start("b");
        start("c");
        node.set(11, Map.of("a", "new", "b", "old"));
        announce(11);
        announce(11);
        assertEquals(List.of("a", "c"), retired.stream().sorted().toList());
    }

    @Test
    void shouldIgnoreANodeThatLags() throws Exception {
        start("a");
        node.set(9, Map.of("a", "older"));
        announce(0);
        assertEquals(List.of(), retired);
    }

    @Test
    void shouldFetchAgainIfAChangeOvertakesTheResponse() throws Exception {
        node.beforeResponse =
                () -> {
                    node.set(11, Map.of("a", "new"));
                    announce(11);
                };
        assertEquals("new", start("a"));
    }

    @Test
    void shouldNotConfirmWithoutANodeButFindTheChangeLater() throws Exception {
        secrets = new SandboxSecrets(node, Duration.ofMillis(5));
        start("a");
        node.isDown = true;
        assertThrows(CompletionException.class, () -> announce(11));
        node.set(11, Map.of("a", "new"));
        node.isDown = false;
        assertTrue(Await.until(Duration.ofSeconds(30), () -> retired.contains("a")));
    }
}
