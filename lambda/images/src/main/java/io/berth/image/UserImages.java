package io.berth.image;

import io.berth.code.FileTrees;
import io.berth.config.UserFiles;
import io.berth.tls.ExtraAuthorities;
import io.berth.tls.SecureUrls;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads images for a command, with the logins and CAs that the user's container tools have. */
public final class UserImages {
    private static final Pattern FILE_NAME =
            Pattern.compile("[./~].*|[^:]*\\.(tar|tgz|gz|xz|zst|bz2|oci)(:[^/]*)?");

    private UserImages() {}

    /**
     * @param text an archive or layout as {@code PATH} or {@code PATH:NAME}, or else a reference.
     * @param architecture Lambda's name of the required architecture, or empty for any.
     * @throws BadCode if the image cannot be read, or cannot run as a function.
     */
    public static ResolvedImage resolve(final String text, final String architecture) {
        final String local = text.replaceFirst("^(oci|oci-archive|docker-archive):", "");
        for (int end = local.length(); end > 0; end = local.lastIndexOf(':', end - 1)) {
            if (new File(local.substring(0, end)).exists()) {
                return ImageArchive.resolve(
                        Path.of(local.substring(0, end)),
                        local.substring(Math.min(end + 1, local.length())),
                        architecture);
            }
        }
        if (!local.equals(text) || FILE_NAME.matcher(text).matches()) {
            throw ImageDocuments.refusal(
                    text, new IOException("no such file or directory: check the path"));
        }
        return pull(ImageReference.parse(text), architecture, System.getenv());
    }

    /** Like {@link #resolve}, for an image in a registry and the user with this environment. */
    public static ResolvedImage pull(
            final ImageReference image,
            final String architecture,
            final Map<String, String> environment) {
        final Path home =
                Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")));
        final Path docker = path(environment, "DOCKER_CONFIG").orElse(home.resolve(".docker"));
        final Path containers =
                path(environment, "XDG_CONFIG_HOME")
                        .orElse(home.resolve(".config"))
                        .resolve("containers");
        final List<Path> logins =
                Stream.of(
                                path(environment, "REGISTRY_AUTH_FILE")
                                        .orElse(runtimeLogins(environment)),
                                containers.resolve("auth.json"),
                                docker.resolve("config.json"))
                        .filter(Files::isReadable)
                        .toList();
        final String certificates = "certs.d/" + image.registry();
        final boolean isLocal = SecureUrls.parse("http://" + image.registry()) != null;
        final RegistrySession.Access access =
                new RegistrySession.Access(
                        origin -> isLocal || origin.startsWith("https:"),
                        logins,
                        environment,
                        "your 'docker login " + image.registry() + "'");
        try {
            final List<X509Certificate> authorities = new ArrayList<>();
            for (final Path tool :
                    List.of(
                            docker,
                            containers,
                            Path.of("/etc/docker"),
                            Path.of("/etc/containers"))) {
                authorities.addAll(authoritiesIn(tool.resolve(certificates)));
            }
            final RegistryHttp http =
                    new RegistryHttp(
                            authorities,
                            docker.resolve(certificates) + "/ca.crt",
                            RegistryHttp.PATIENCE);
            try {
                return new RemoteRepository(new RegistrySession(http, image, false, access))
                        .resolve(image, architecture);
            } catch (final RegistryHttp.WithoutTls plain) {
                if (!isLocal) {
                    throw plain;
                }
                return new RemoteRepository(new RegistrySession(http, image, true, access))
                        .resolve(image, architecture);
            }
        } catch (final IOException failure) {
            throw ImageDocuments.refusal(image.text(), failure);
        }
    }

    /** Returns the file that 'podman login' writes. Usually only root has no runtime directory. */
    private static Path runtimeLogins(final Map<String, String> environment) {
        return path(environment, "XDG_RUNTIME_DIR")
                .map(directory -> directory.resolve("containers"))
                .orElse(Path.of("/run/containers/0"))
                .resolve("auth.json");
    }

    private static Optional<Path> path(final Map<String, String> environment, final String name) {
        return Optional.ofNullable(UserFiles.path(environment.get(name)));
    }

    private static List<X509Certificate> authoritiesIn(final Path directory) throws IOException {
        return !Files.isReadable(directory)
                ? List.of()
                : FileTrees.list(directory).stream()
                        .filter(file -> file.toString().endsWith(".crt"))
                        .flatMap(file -> ExtraAuthorities.in(file).stream())
                        .toList();
    }
}
