package io.berth.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The project from which a release was deployed. It is read from Git's files, because a CI job may
 * lack the program, or have a checkout that the program distrusts.
 *
 * @param repositories the project's path in each remote repository, such as {@code
 *     acme/shop/backend}, starting with that of {@code origin}.
 * @param directories the project's directory, and those from which it was cloned.
 */
public record Origin(List<String> repositories, List<String> directories) {
    private static final int MAX_REMOTES = 4;
    private static final int MAX_CLONES = 4;
    private static final Pattern REMOTE =
            Pattern.compile(
                    "(?m)^\\h*\\[remote \"([^\"]*)\"][^\\[]*?^\\h*url\\h*=\\h*\"?([^\"\\r\\n]*[^\"\\s])");

    /** A URL, or SSH's short form. The groups are the host and the path. */
    private static final Pattern ADDRESS =
            Pattern.compile(
                    "(?:[\\w+]+://(?:[^/]*@)?([^/:]*)(?::\\d*)?/|(?:[^/]*@)?([^/:]+):)([^?#]*).*");

    public Origin {
        repositories = List.copyOf(repositories);
        directories = List.copyOf(directories);
    }

    /** Returns the origin of the project in a directory. */
    public static Origin of(final Path directory) throws IOException {
        return of(directory.toRealPath(), MAX_CLONES);
    }

    private static Origin of(final Path directory, final int clones) throws IOException {
        final List<String> repositories = new ArrayList<>();
        final List<String> directories = new ArrayList<>(List.of(directory.toString()));
        Path root = directory;
        while (root != null && !Files.exists(root.resolve(".git"))) {
            root = root.getParent();
        }
        for (final String url : root == null ? List.<String>of() : remotesOf(root)) {
            final Path inside = root.relativize(directory);
            final File local = root.resolve(url.replaceFirst("^file://|/\\.git/?$", "")).toFile();
            if (clones > 0 && new File(local, ".git").exists()) {
                final Origin source = of(local.toPath().toRealPath().resolve(inside), clones - 1);
                repositories.addAll(source.repositories);
                directories.addAll(source.directories);
            } else {
                repositories.add(
                        Path.of(nameOf(local.exists() ? local.getCanonicalPath() : url))
                                .resolve(inside)
                                .toString());
            }
        }
        return new Origin(first(repositories), first(directories));
    }

    private static List<String> first(final List<String> all) {
        return all.stream().distinct().limit(MAX_REMOTES).toList();
    }

    private static List<String> remotesOf(final Path root) throws IOException {
        // In a submodule or a linked work tree, files lead to the directory with the settings.
        final Path link = root.resolve(".git");
        final Path own =
                Files.isDirectory(link)
                        ? link
                        : root.resolve(textOf(link).replaceFirst("^gitdir: *", ""));
        final Path shared = own.resolve(textOf(own.resolve("commondir")));
        final List<String> urls = new ArrayList<>();
        REMOTE.matcher(textOf(shared.resolve("config")))
                .results()
                .forEach(
                        one ->
                                urls.add(
                                        one.group(1).equals("origin") ? 0 : urls.size(),
                                        one.group(2)));
        return urls;
    }

    private static String textOf(final Path file) throws IOException {
        return Files.isRegularFile(file) && Files.isReadable(file)
                ? new String(Files.readAllBytes(file), UTF_8).strip()
                : "";
    }

    /**
     * Returns what all addresses of a repository share. That excludes a login, which may be a
     * secret, and the host, which differs between SSH, HTTPS and mirrors. Azure DevOps and
     * Bitbucket also add a part to the path for each protocol.
     */
    private static String nameOf(final String url) {
        final Matcher address = ADDRESS.matcher(url);
        final boolean hasHost = address.matches();
        final String path =
                (hasHost ? address.group(3) : url)
                        .replaceAll("^/*(?:v3/|scm/)?|/_git(?=/)|(?:\\.git)?/*$", "");
        final String host = hasHost ? address.group(address.group(1) == null ? 2 : 1) + '/' : "";
        return (path.contains("/") ? path : host + path).toLowerCase(Locale.ROOT);
    }

    /** Returns whether both have repositories, which then tell them apart for certain. */
    boolean isComparableWith(final Origin other) {
        return !repositories.isEmpty() && !other.repositories.isEmpty();
    }

    /** A fork is the same project, but two copies of one starter are not. */
    boolean isSameProjectAs(final Origin other) {
        return isComparableWith(other)
                ? repositories.contains(other.repositories.get(0))
                        || other.repositories.contains(repositories.get(0))
                : !Collections.disjoint(directories, other.directories);
    }

    /** Returns what to record after a deployment from here. {@code recorded} may be null. */
    public Origin succeeding(final Origin recorded) {
        return recorded == null
                        || !isSameProjectAs(recorded)
                        || recorded.repositories.isEmpty() && !repositories.isEmpty()
                ? this
                : recorded;
    }

    @Override
    public String toString() {
        return Stream.concat(
                        repositories.stream().map(name -> name + " in Git"), directories.stream())
                .findFirst()
                .orElse("an unknown place");
    }
}
