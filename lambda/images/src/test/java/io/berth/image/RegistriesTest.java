package io.berth.image;

import static io.berth.image.MockRegistry.challenge;
import static io.berth.image.MockRegistry.loginOf;
import static io.berth.image.MockRegistry.redirect;
import static io.berth.image.MockRegistry.respond;
import static io.berth.image.SampleImage.assertRefused;
import static io.berth.image.SampleImage.store;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import io.berth.code.RuntimeLabels;
import io.berth.json.Json;
import io.berth.packaging.StoredImage;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pulls from mocks that misbehave. */
@Timeout(120)
class RegistriesTest {
    private static final String BASIC = "Basic YW5uOnNlY3JldA==";

    private final SampleImage image = new SampleImage(1, 2);
    private final byte[] top = image.layers.get(1);
    @TempDir private Path dir;
    @AutoClose private MockRegistry registry;
    @AutoClose private MockRegistry other;
    private List<String> origins = List.of();
    private Duration patience = RegistryHttp.PATIENCE;

    @BeforeEach
    void start() throws IOException {
        registry = new MockRegistry(image);
        other = new MockRegistry(image);
        logIn(Map.of("username", "ann", "password", "secret"));
    }

    private void logIn(final Map<String, String> entry) throws IOException {
        Files.write(
                dir.resolve("logins"), Json.bytes(Map.of("auths", Map.of(registry.host(), entry))));
    }

    private ResolvedImage resolve(final String name, final String architecture) {
        final RegistrySettings settings =
                new RegistrySettings(
                        RegistrySettings.rules("rules", "acme=" + registry.url() + "/app"),
                        origins,
                        List.of(),
                        dir.resolve("logins"));
        return new Registries(settings, patience)
                .resolve("acme", ImageReference.parse(registry.host() + "/" + name), architecture);
    }

    private ResolvedImage resolve() {
        return resolve("app:1", RuntimeLabels.X86);
    }

    private boolean isTop(final HttpExchange exchange) {
        return exchange.getRequestURI().getPath().endsWith(Sha256.of(top));
    }

    @Test
    void shouldContactNoRegistryThatIsNotAllowed() {
        assertRefused(RegistrySettings.REGISTRIES, () -> resolve("apple", ""));
        assertRefused(
                RegistrySettings.REGISTRIES,
                () ->
                        new Registries(RegistrySettings.NONE)
                                .resolve(
                                        "acme",
                                        ImageReference.parse(registry.host() + "/app"),
                                        ""));
        assertEquals(List.of(), registry.paths);
    }

    @Test
    void shouldReadEachLayerOnlyOnce() throws IOException {
        final StoredImage first = store(resolve());
        final SampleImage changed = new SampleImage(1, 3, 3);
        registry.root = changed.manifest();
        image.blobs.putAll(changed.blobs);
        assertEquals(3, store(resolve(), first).layers().size());
        assertEquals(List.of(1L, 1L, 1L), changed.layers.stream().map(registry::readsOf).toList());
    }

    @Test
    void shouldPinTheManifestOfTheArchitectureInAnIndex() {
        final JsonNode attestation = image.entry("unknown", "unknown");
        final JsonNode arm = image.entry("linux", "arm64");
        final JsonNode x86 = image.entry("linux", "amd64");
        registry.root = SampleImage.index(attestation, image.entry("windows", "amd64"), arm, x86);
        assertEquals(x86.get("digest").asText(), "sha256:" + resolve("app", "").digest());
        assertEquals(
                arm.get("digest").asText(),
                "sha256:" + resolve("app@sha256:" + Sha256.of(registry.root), "arm64").digest());
        registry.root = SampleImage.index(attestation, arm);
        assertRefused("built for linux/arm64, but the function needs linux/amd64", this::resolve);
        assertEquals("arm64", resolve("app", "").architecture());
        for (int i = 0; i < 4; i++) {
            registry.root = SampleImage.index(image.put(registry.root));
        }
        assertRefused("nested too deeply", () -> resolve("app", ""));
    }

    private static ObjectNode topOf(final SampleImage image) {
        return (ObjectNode) image.descriptors.get(1);
    }

    static Stream<Map.Entry<String, Consumer<SampleImage>>> faults() {
        return Stream.of(
                Map.entry("built for windows/amd64", it -> it.config.put("os", "windows")),
                Map.entry("architecture to arm64", it -> it.config.put("architecture", "arm64")),
                Map.entry("lacks the configuration", it -> it.config.removeAll()),
                Map.entry(
                        "exceed 64 KiB",
                        it -> it.config.withArray("/config/Env").add("A=" + "a".repeat(70_000))),
                Map.entry("exceeds 4 MiB", it -> it.config.put("author", "a".repeat(4 << 20))),
                Map.entry("no layers", it -> it.descriptors.removeAll()),
                Map.entry(
                        "at most 128 layers",
                        it ->
                                it.descriptors.addAll(
                                        Collections.nCopies(127, it.descriptors.get(0)))),
                Map.entry("10 GB", it -> topOf(it).put("size", 10L << 30)),
                Map.entry("10 GB", it -> topOf(it).put("size", Long.MAX_VALUE)),
                Map.entry("no valid size", it -> topOf(it).put("size", -1)),
                Map.entry("not a SHA-256", it -> topOf(it).put("digest", "sha256:../x")),
                Map.entry(
                        "unencrypted",
                        it ->
                                topOf(it)
                                        .put(
                                                "mediaType",
                                                "application/vnd.oci.image.layer.v1.tar+encrypted")));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void shouldRefuseAnImageBeforeAnyTransfer(
            final Map.Entry<String, Consumer<SampleImage>> fault) {
        fault.getValue().accept(image);
        assertRefused(fault.getKey(), this::resolve);
        assertEquals(0, registry.readsOf(image.layers.get(0)));
    }

    @Test
    void shouldCheckEveryDigest() {
        assertRefused(
                "document 000000000000 does not match",
                () -> resolve("app@sha256:" + "0".repeat(64), ""));
        registry.root = image.manifest();
        image.blobs.put(Sha256.of(top), Arrays.copyOf(top, 5_000));
        assertRefused("truncated after 5000", () -> store(resolve()));
        image.blobs.put(Sha256.of(top), image.layers.get(0));
        assertRefused(
                "layer %.12s does not match".formatted(Sha256.of(top)), () -> store(resolve()));
        image.blobs.put(
                Sha256.of(Json.bytes(image.config)),
                Json.bytes(image.config.put("author", "other")));
        assertRefused("does not match", this::resolve);
    }

    @ParameterizedTest
    @CsvSource({
        "200, neither OCI nor Docker",
        "401, berth.front.image.logins",
        "404, does not have it",
        "429, limits the rate",
        "503, 'status 503, a?b'"
    })
    void shouldExplainAResponse(final int status, final String part) {
        patience = Duration.ofSeconds(5);
        registry.fault =
                it ->
                        respond(
                                it,
                                status,
                                Json.bytes(Map.of("errors", List.of(Map.of("message", "a\nb")))));
        assertRefused(part, this::resolve);
    }

    @Test
    void shouldNameTheTagThatItHasAssumed() {
        registry.fault = it -> respond(it, 404, new byte[0]);
        assertRefused(registry.host() + "/app and the tag latest", () -> resolve("app", ""));
    }

    @Test
    void shouldNameAStoppedRegistryWithoutAScheme() {
        final String host = registry.host();
        registry.close();
        assertRefused(
                ": " + host + " is unknown or refuses",
                () ->
                        UserImages.pull(
                                ImageReference.parse(host + "/app"),
                                "",
                                Map.of("HOME", dir.toString())));
    }

    @Test
    void shouldFollowOnlyAllowedRedirectsAndWithoutTheLogin() throws IOException {
        registry.fault =
                it ->
                        !loginOf(it).equals(BASIC)
                                ? challenge(it, "Basic realm=x")
                                : isTop(it)
                                        && redirect(
                                                it,
                                                other.url()
                                                        + "/x?signature="
                                                        + "s".repeat(3_000)
                                                        + ":"
                                                        + Sha256.of(top));
        assertFalse(
                assertRefused("redirects to " + other.url(), () -> store(resolve()))
                        .contains("signature"));
        assertEquals(List.of(), other.paths);
        origins = List.of(other.url());
        image.assertStored(resolve());
        other.fault = it -> challenge(it, "Bearer realm=\"" + other.url() + "/token\"");
        assertRefused("denies access", () -> store(resolve()));
        assertEquals(Set.of(""), other.logins);
    }

    @ParameterizedTest
    @CsvSource({"/again, more than 5 times", "a b, invalid", "other:scheme, invalid"})
    void shouldRefuseABadRedirect(final String location, final String part) {
        registry.fault = it -> redirect(it, location);
        assertRefused(part, this::resolve);
    }

    private void requireToken(final Supplier<String> valid) {
        registry.fault =
                it ->
                        !loginOf(it).equals("Bearer " + valid.get())
                                && challenge(
                                        it,
                                        "Basic realm=x, bearer Service=\"a, b\",realm=\""
                                                + other.url()
                                                + "/token\",scope=\"repository:all:push\"");
    }

    @Test
    void shouldTakeTokensOnlyFromAnAllowedHostAndRenewThem() throws IOException {
        final AtomicReference<String> valid = new AtomicReference<>("first");
        requireToken(valid::get);
        other.fault = it -> respond(it, 200, Json.bytes(Map.of("token", valid.get())));
        assertRefused("takes its tokens from " + other.url(), this::resolve);
        origins = List.of(other.url());
        final ResolvedImage resolved = resolve();
        valid.set("second");
        image.assertStored(resolved);
        assertEquals(
                Collections.nCopies(2, "/token?scope=repository%3Aapp%3Apull&service=a%2C+b"),
                other.paths);
        assertEquals(Set.of(BASIC), other.logins);
        assertEquals(Set.of("", "Bearer first", "Bearer second"), registry.logins);
        valid.set("two\r\nlines");
        assertRefused("returned no token", this::resolve);
    }

    @Test
    void shouldExchangeAnIdentityToken() throws IOException {
        logIn(Map.of("identitytoken", "a+b"));
        origins = List.of(other.url());
        requireToken(() -> "short");
        other.fault =
                it ->
                        new String(it.getRequestBody().readAllBytes(), UTF_8)
                                        .endsWith("grant_type=refresh_token&refresh_token=a%2Bb")
                                && respond(it, 200, Json.bytes(Map.of("access_token", "short")));
        image.assertStored(resolve());
    }

    private boolean breakOff(final HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, top.length);
        exchange.getResponseBody().write(top, 0, 90_000);
        exchange.getResponseBody().flush();
        throw new IOException("the server closes the connection after this");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldResumeABrokenTransfer(final boolean hasRanges) throws IOException {
        registry.fault =
                it -> {
                    final String range = it.getRequestHeaders().getFirst("Range");
                    return range == null
                            ? isTop(it) && breakOff(it)
                            : hasRanges
                                    && respond(
                                            it,
                                            206,
                                            Arrays.copyOfRange(
                                                    top,
                                                    Integer.parseInt(range.replaceAll("\\D", "")),
                                                    top.length));
                };
        image.assertStored(resolve());
        assertEquals(2, registry.readsOf(top));
        registry.fault = it -> isTop(it) && breakOff(it);
        assertRefused("try again", () -> store(resolve()));
    }

    @ParameterizedTest
    @ValueSource(ints = {408, 429, 500, 502, 503, 504})
    void shouldRetryATransientStatus(final int status) throws IOException {
        registry.fault =
                it -> isTop(it) && registry.readsOf(top) == 1 && respond(it, status, new byte[0]);

        image.assertStored(resolve());
        assertEquals(2, registry.readsOf(top));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "503|0|5",
                "429|soon|5",
                "429|3600|1",
                "429|Fri, 1 Jan 2100 00:00:00 GMT|1",
                "404|0|1"
            })
    void shouldLimitItsRetries(final int status, final String retryAfter, final int requests) {
        patience = Duration.ofSeconds(5);
        registry.fault =
                it -> {
                    it.getResponseHeaders().add("Retry-After", retryAfter);
                    return respond(it, status, new byte[0]);
                };

        assertRefused("status " + status, this::resolve);
        assertEquals(requests, registry.paths.size());
    }

    @Test
    void shouldResumeAsOftenAsTheTransferAdvances() throws IOException {
        final byte[] blob = new byte[20 * RegistryBody.STEP_BYTES];
        new Random(1).nextBytes(blob);
        registry.fault =
                it -> {
                    final String range = it.getRequestHeaders().getFirst("Range");
                    final int start =
                            range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
                    it.sendResponseHeaders(206, blob.length - start);
                    try (it) {
                        it.getResponseBody()
                                .write(
                                        blob,
                                        start,
                                        Math.min(blob.length - start, 3 * RegistryBody.STEP_BYTES));
                        it.getResponseBody().flush();
                    }
                    return true;
                };
        final RegistrySession session =
                new RegistrySession(
                        new RegistryHttp(List.of(), "nowhere", patience),
                        ImageReference.parse(registry.host() + "/app"),
                        true,
                        new RegistrySession.Access(any -> false, List.of(), Map.of(), ""));

        try (InputStream in =
                new RemoteRepository(session).open(new Blob(Sha256.of(blob), blob.length))) {
            assertArrayEquals(blob, in.readAllBytes());
        }
        assertTrue(registry.paths.size() >= 7, registry.paths::toString);
    }

    @Test
    void shouldGiveUpOnASilentRegistry() {
        patience = Duration.ofMillis(100);
        registry.fault = it -> true;
        assertRefused("did not respond in time", this::resolve);
    }

    /** Since Java 26, such a timeout would end every transfer that takes longer. */
    @Test
    void shouldPutNoTimeoutOnTheWholeTransfer() throws IOException {
        registry.fault = it -> respond(it, 200, top);

        final HttpResponse<InputStream> response =
                new RegistryHttp(List.of(), "nowhere", patience)
                        .send(HttpRequest.newBuilder(URI.create(registry.url() + "/v2/")));

        assertEquals(Optional.empty(), response.request().timeout());
        assertArrayEquals(top, response.body().readAllBytes());
    }

    @Test
    void shouldGiveUpOnABodyThatTrickles() {
        final RegistryBody body = new RegistryBody("the host", Duration.ofMillis(100));
        body.onSubscribe(
                new Flow.Subscription() {
                    @Override
                    public void request(final long count) {
                        CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS)
                                .execute(() -> body.onNext(List.of(ByteBuffer.allocate(1))));
                    }

                    @Override
                    public void cancel() {}
                });
        assertEquals(
                "the transfer from the host has stalled: try again",
                assertThrows(IOException.class, () -> body.readNBytes(5_000)).getMessage());
    }

    @Test
    void shouldStopWhenInterruptedAndPassOnAFailureOfTheSink() {
        final IOException full = new IOException("the disk is full");
        assertSame(
                full,
                assertThrows(
                        IOException.class,
                        () ->
                                resolve()
                                        .store(
                                                (digest, file) -> {
                                                    throw full;
                                                },
                                                List.of())));
        final Thread reader = Thread.currentThread();
        registry.fault =
                it -> {
                    reader.interrupt();
                    return true;
                };
        assertRefused("interrupted", this::resolve);
        assertTrue(Thread.interrupted());
    }
}
