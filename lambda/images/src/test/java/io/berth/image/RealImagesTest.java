package io.berth.image;

import static io.berth.image.SampleImage.assertRefused;
import static io.berth.image.SampleImage.store;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.packaging.ImageLayer;
import io.berth.packaging.StoredImage;
import io.berth.testing.LoopbackRegistry;
import io.berth.testing.Program;
import io.berth.testing.TestImages;
import io.berth.tls.ExtraAuthorities;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads what umoci and skopeo write, and what a real registry serves. */
@Tag("long")
@Tag("concurrent")
class RealImagesTest {
    @TempDir private static Path dir;
    private static Path layout;
    private static StoredImage expected;

    @BeforeAll
    static void build() throws IOException {
        assumeTrue(
                TestImages.isInstalled() && LoopbackRegistry.isInstalled(),
                "umoci, skopeo, htpasswd or docker-registry is not installed");
        layout = TestImages.python(dir, Map.of("app.py", "pass"), "app.handler");
        expected = store(UserImages.resolve(layout.toString(), ""));
        assertEquals(List.of("app.handler"), expected.config().command());
    }

    private static List<Object> contentOf(final StoredImage image) {
        return List.of(
                image.config(),
                image.environment(),
                image.layers().stream().map(ImageLayer::unpackedBytes).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"oci-archive", "docker-archive"})
    void shouldReadAnArchive(final String format) throws IOException {
        final String archive = format + ":" + dir.resolve(format) + ":app:1";
        Program.of("skopeo --insecure-policy copy", "oci:" + layout, archive).in(dir).ok();
        assertEquals(contentOf(expected), contentOf(store(UserImages.resolve(archive, ""))));
    }

    private static StoredImage pull(
            final String uri, final List<X509Certificate> authorities, final Path logins)
            throws IOException {
        final ImageReference image = ImageReference.parse(uri);
        return store(
                new Registries(
                                new RegistrySettings(
                                        RegistrySettings.rules("rules", image.registry()),
                                        List.of(),
                                        authorities,
                                        logins))
                        .resolve("acme", image, ""));
    }

    @Test
    void shouldPullWithTlsAndALogin() throws IOException {
        try (LoopbackRegistry registry = LoopbackRegistry.start(dir)) {
            final List<X509Certificate> ca = ExtraAuthorities.in(registry.ca());
            final String zstd = registry.push(layout, "small", "--dest-compress-format=zstd");
            assertEquals(contentOf(expected), contentOf(pull(zstd, ca, registry.logins())));
            final String uri = registry.push(layout, "team/app:1", "--preserve-digests");
            assertEquals(
                    expected, pull(uri + "@sha256:" + expected.digest(), ca, registry.logins()));
            assertEquals(
                    expected,
                    store(
                            UserImages.pull(
                                    ImageReference.parse(uri), "", registry.userEnvironment())));
            assertRefused(RegistrySettings.CA, () -> pull(uri, List.of(), registry.logins()));
            assertRefused(
                    "TLS to",
                    () -> pull(uri.replace("127.0.0.1", "localhost"), ca, registry.logins()));
            assertRefused(RegistrySettings.LOGINS, () -> pull(uri, ca, null));
            assertRefused("does not have it", () -> pull(uri + "0", ca, registry.logins()));
        }
    }

    @Test
    void shouldFallBackToPlainHttpOnlyForTheUser() throws IOException {
        try (LoopbackRegistry registry = LoopbackRegistry.startPlain(dir)) {
            final String uri = registry.push(layout, "app", "--format=v2s2");
            assertEquals(
                    contentOf(expected),
                    contentOf(
                            store(
                                    UserImages.pull(
                                            ImageReference.parse(uri),
                                            "",
                                            registry.userEnvironment()))));
            assertRefused("has no TLS", () -> pull(uri, List.of(), registry.logins()));
        }
    }
}
