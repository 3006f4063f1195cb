package io.berth.image;

import io.berth.code.BadCode;
import io.berth.tls.SecureUrls;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an image in a registry.
 *
 * @param text the name as the user wrote it.
 * @param registry the host in lower case, with its port unless that is 443.
 * @param version a digest with the prefix {@code sha256:}, or else a tag.
 */
public record ImageReference(String text, String registry, String repository, String version) {
    static final String DOCKER_HUB = "docker.io";
    static final String SHA256 = "sha256:";
    static final int MAX_LENGTH = 512;

    private static final String WORD = "[a-z0-9]++(?:(?:\\.|__?|-++)[a-z0-9]++)*+";
    static final String REPOSITORY = WORD + "(?:/" + WORD + ")*+";

    private static final Pattern FORM =
            Pattern.compile(
                    "(" + REPOSITORY + ")(?::(\\w[\\w.-]{0,127}))?(?:@(sha256:[0-9a-f]{64}))?");

    /** Parses a name as Docker does, or throws {@link BadCode}. */
    public static ImageReference parse(final String written) {
        final String text = written.strip().replaceFirst("^docker://", "");
        final String first = text.substring(0, Math.max(0, text.indexOf('/')));
        final boolean hasHost =
                first.contains(".") || first.contains(":") || first.equalsIgnoreCase("localhost");
        final Matcher name = FORM.matcher(hasHost ? text.substring(first.length() + 1) : text);
        if (text.length() > MAX_LENGTH || !name.matches() || hasHost && !isHost(first)) {
            throw new BadCode(
                    "'%.200s' is not the name of an image: write HOST/REPOSITORY:TAG or HOST/REPOSITORY@sha256:DIGEST, with the repository in lower case"
                            .formatted(text));
        }
        final String registry = hasHost ? canonical(first) : DOCKER_HUB;
        final boolean isOfficial = registry.equals(DOCKER_HUB) && !name.group(1).contains("/");
        return new ImageReference(
                text,
                registry,
                (isOfficial ? "library/" : "") + name.group(1),
                name.group(3) != null
                        ? name.group(3)
                        : Objects.requireNonNullElse(name.group(2), "latest"));
    }

    static boolean isHost(final String text) {
        return text.matches("([\\w.-]+|\\[[\\p{XDigit}:]+])(:[1-9]\\d*)?")
                && SecureUrls.parse("https://" + text) != null;
    }

    /** Returns the one spelling of a registry by which rules and logins are found. */
    static String canonical(final String host) {
        return host.toLowerCase(Locale.ROOT)
                .replaceFirst(":443$", "")
                .replaceFirst("^(index|registry-1)\\.docker\\.io$", DOCKER_HUB);
    }

    /** Returns the registry and the repository. */
    public String name() {
        return registry + "/" + repository;
    }

    /** Returns Lambda's {@code ResolvedImageUri} for a digest in hexadecimal digits. */
    public String pinned(final String digest) {
        return name() + "@" + SHA256 + digest;
    }

    /** Returns whether the name has a digest, so that its image cannot change. */
    public boolean isPinned() {
        return version.startsWith(SHA256);
    }

    /** Returns whether the prefix is the registry, followed by whole parts of the repository. */
    boolean isUnder(final String prefix) {
        return (name() + "/").startsWith(prefix + "/");
    }

    @Override
    public String toString() {
        return text;
    }
}
