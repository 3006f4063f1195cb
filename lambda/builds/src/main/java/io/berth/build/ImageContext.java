package io.berth.build;

import io.berth.code.FileTrees;
import io.berth.config.TextFile;
import io.berth.json.Json;
import io.berth.packaging.SourceTree;
import io.berth.storage.Sha256;
import io.berth.templates.CodeSpec;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files, links and directories that the build of a Dockerfile sees. Links are not followed. */
public final class ImageContext {
    private static final List<String> IGNORE_FILES = List.of(".dockerignore", ".containerignore");
    private static final List<String> TOOL_OUTPUT =
            List.of(".aws-sam", ".serverless", "__pycache__");

    private static final Pattern BASE =
            Pattern.compile("(?im)(?:^\\h*+FROM\\h++(?:--\\S++\\h++)*+|\\bfrom=)([^\\s,]++)");
    private static final Pattern STAGE = Pattern.compile("(?im)^\\h*+FROM\\h.*\\hAS\\h++(\\S++)");
    private static final Pattern ARGUMENT =
            Pattern.compile("(?m)(?:^\\h*+ARG\\h++|--build-arg[= ])(\\w++)=\"?([^\\s\"]*+)");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w++)}?");

    private final CodeSpec.Dockerfile source;
    private final DockerIgnore ignore;
    private final Set<String> wordsOfDockerfile;
    private final IgnoredSecrets secrets;
    private final List<String> leftOut = new ArrayList<>();

    /** Relative paths, each after its directory. */
    private final SortedSet<Path> entries = new TreeSet<>();

    /** The ignored paths whose names the Dockerfile mentions. */
    private final List<Path> ignoredInputs = new ArrayList<>();

    public ImageContext(final CodeSpec.Dockerfile source) throws IOException {
        this.source = source;
        if (!Files.isDirectory(source.context()) || !Files.isRegularFile(source.file())) {
            throw new BuildFailure(
                    (Files.isDirectory(source.context()) ? source.file() : source.context())
                            + " does not exist: correct the path",
                    "",
                    true);
        }
        final Optional<Path> ignoreFile =
                Stream.concat(
                                Stream.of(Path.of(source.file() + ".dockerignore")),
                                IGNORE_FILES.stream().map(source.context()::resolve))
                        .filter(Files::isRegularFile)
                        .findFirst();
        final String patterns = ignoreFile.isEmpty() ? "" : SourceIndex.text(ignoreFile.get());
        ignore = new DockerIgnore(patterns);
        wordsOfDockerfile =
                SourceIndex.text(source.file())
                        .replaceAll("\\\\\\h*\\R", " ")
                        .lines()
                        .filter(
                                line ->
                                        line.matches("(?i)\\s*(COPY|ADD|(RUN\\s+)?--mount)\\b.*")
                                                && !line.contains("from="))
                        .flatMap(line -> Stream.of(line.split("[\\s/=,\"]+")))
                        .collect(Collectors.toSet());
        final List<String> requests = new ArrayList<>(wordsOfDockerfile);
        patterns.lines()
                .filter(line -> line.startsWith("!"))
                .forEach(line -> requests.add(line.substring(1).strip()));
        secrets = new IgnoredSecrets(source.context(), requests);
        walk(source.context());
    }

    /** Returns the line about the secrets that {@code COPY . .} would otherwise have taken. */
    Optional<String> warning() {
        return IgnoredSecrets.noteOf(leftOut, IGNORE_FILES.get(0));
    }

    private void walk(final Path directory) throws IOException {
        for (final Path child : FileTrees.list(directory)) {
            final Path entry = source.context().relativize(child);
            // The tool must not apply a second file of patterns to the copy.
            if (IGNORE_FILES.contains(entry.toString()) || isNeverCode(child)) {
                continue;
            }
            final boolean isExcluded = ignore.excludes(entry.toString());
            if (!isExcluded && secrets.isIgnored(child.toAbsolutePath().normalize())) {
                leftOut.add(entry.toString());
            } else if (!isExcluded && !attributesOf(child).isOther()) {
                entries.add(entry);
            } else if (isExcluded && wordsOfDockerfile.contains(child.getFileName().toString())) {
                ignoredInputs.add(entry);
            }
            if (entries.size() > FileListing.MAX_FILES) {
                throw new BuildFailure(
                        "%s has more than %d files: exclude some in .dockerignore"
                                .formatted(source.context(), FileListing.MAX_FILES));
            }
            if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)
                    && (!isExcluded || ignore.hasDeepException() && Files.isReadable(child))) {
                walk(child);
            }
        }
    }

    /** {@code COPY . .} must not take a local cluster's keys, nor a commit cause a build. */
    private boolean isNeverCode(final Path path) throws IOException {
        final String name = path.getFileName().toString();
        return (TOOL_OUTPUT.contains(name) || SourceTree.isLeftOut(path))
                && !wordsOfDockerfile.contains(name);
    }

    private static BasicFileAttributes attributesOf(final Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns the images that the Dockerfile starts from or copies from. */
    List<String> baseImages() throws IOException {
        final String text = SourceIndex.text(source.file());
        final Map<String, String> arguments = new HashMap<>();
        ARGUMENT.matcher(text + '\n' + String.join(" ", source.options()))
                .results()
                .forEach(one -> arguments.put(one.group(1), one.group(2)));
        final Set<String> stages =
                STAGE.matcher(text).results().map(one -> one.group(1)).collect(Collectors.toSet());
        return BASE.matcher(text)
                .results()
                .map(
                        one ->
                                VARIABLE.matcher(one.group(1))
                                        .replaceAll(
                                                name ->
                                                        Matcher.quoteReplacement(
                                                                arguments.getOrDefault(
                                                                        name.group(1), "$"))))
                .filter(
                        name ->
                                name.matches("(?!scratch$|\\d+$)\\w[\\w./:@-]*")
                                        && !stages.contains(name))
                .distinct()
                .toList();
    }

    /** Adds the cause if the tool has missed an ignored file, since it never sees the patterns. */
    BuildFailure explain(final BuildFailure failure) {
        return ignoredInputs.stream()
                .filter(
                        path ->
                                failure.output()
                                        .lines()
                                        .anyMatch(
                                                line ->
                                                        line.contains(path.toString())
                                                                && line.matches(
                                                                        ".*(no such file|not found).*")))
                .findFirst()
                .map(
                        path ->
                                new BuildFailure(
                                        "the Dockerfile needs %s, which its .dockerignore excludes: change one of them"
                                                .formatted(path),
                                        failure.output(),
                                        false))
                .orElse(failure);
    }

    /** Returns a value that changes when an input of the build is saved. */
    public Object stamps() throws IOException {
        final List<Object> stamps =
                new ArrayList<>(List.of(entries, SourceIndex.text(source.file())));
        for (final Path entry : entries) {
            final BasicFileAttributes file = attributesOf(source.context().resolve(entry));
            if (!file.isDirectory()) {
                stamps.add(List.of(file.size(), file.lastModifiedTime()));
            }
        }
        return stamps;
    }

    /** Copies the inputs into an empty directory, and returns the same build with the copies. */
    CodeSpec.Dockerfile copyTo(final Path directory) throws IOException {
        final Path context = Files.createDirectory(directory.resolve("context"));
        for (final Path entry : entries) {
            final Path original = source.context().resolve(entry);
            final Path copy = context.resolve(entry);
            if (attributesOf(original).isDirectory()) {
                Files.createDirectories(copy);
            } else {
                Files.createDirectories(copy.getParent());
                Files.copy(
                        original,
                        copy,
                        LinkOption.NOFOLLOW_LINKS,
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return new CodeSpec.Dockerfile(
                context,
                Files.write(directory.resolve("Dockerfile"), contentOf(source.file())),
                source.options());
    }

    /** The tools read only UTF-8, whereas Windows PowerShell writes UTF-16. */
    private static byte[] contentOf(final Path dockerfile) throws IOException {
        final byte[] bytes = Files.readAllBytes(dockerfile);
        try {
            return TextFile.text(bytes).getBytes(StandardCharsets.UTF_8);
        } catch (final CharacterCodingException otherEncoding) {
            return bytes;
        }
    }

    /** Returns a digest of the original or of a copy, which depends on no path of this machine. */
    String digestOf(final CodeSpec.Dockerfile build, final String architecture) throws IOException {
        final MessageDigest digest = Sha256.start();
        digest.update(
                Json.bytes(
                        List.of(
                                architecture,
                                build.options(),
                                Sha256.of(contentOf(build.file())))));
        for (final Path entry : entries) {
            final Path path = build.context().resolve(entry);
            final String content =
                    Files.isSymbolicLink(path)
                            ? "link to " + Files.readSymbolicLink(path)
                            : Files.isDirectory(path)
                                    ? ""
                                    : Sha256.of(path) + Files.isExecutable(path);
            digest.update(Json.bytes(List.of(entry.toString(), content)));
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
