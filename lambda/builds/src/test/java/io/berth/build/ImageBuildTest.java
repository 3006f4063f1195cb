package io.berth.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.FileTrees;
import io.berth.code.RuntimeLabels;
import io.berth.storage.Sha256;
import io.berth.templates.CodeSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts stand in for docker and podman. They list their arguments and the context. */
class ImageBuildTest {
    @TempDir private Path dir;
    private Project project;
    private List<String> options = List.of();

    @BeforeEach
    void createProject() throws IOException {
        project = new Project(dir).offer("tar", "find");
        project.architecture = RuntimeLabels.X86;
        project.write("Dockerfile", "FROM scratch\nCOPY . .");
        project.write("app.py", "1");
        Files.writeString(
                dir.resolve("manifest.json"),
                "[{\"Config\": \"config\", \"Layers\": [\"layer\"]}]");
        Files.writeString(
                dir.resolve("config"),
                "{\"os\": \"linux\", \"architecture\": \"amd64\", \"rootfs\": {\"diff_ids\": [\"sha256:%s\"]}}"
                        .formatted(Sha256.of(Files.write(dir.resolve("layer"), new byte[1024]))));
    }

    private void offer(final String tool, final String firstLine) throws IOException {
        Files.writeString(
                        dir.resolve("bin/" + tool),
                        """
                #!/bin/sh
                %s
                top='%s'
                for last; do :; done
                case $1 in
                build) echo "$@" >"$top/arguments"; find "$last" ! -type d -printf '%%P\\n' >"$top/seen" ;;
                save) tar -cf image.tar -C "$top" manifest.json config layer ;;
                esac
                """
                                .formatted(firstLine, dir))
                .toFile()
                .setExecutable(true);
    }

    private CodeSpec.Dockerfile source() {
        return new CodeSpec.Dockerfile(project.root, project.root.resolve("Dockerfile"), options);
    }

    /** Returns whether a new command has to build. */
    private boolean builds() throws IOException {
        final long before = project.builds();
        final ImageBuild build =
                new Builder(project.cache, project.environment, project, project.isForced)
                        .jobFor(source(), project.architecture);
        build.cached().orElseGet(build::run).close();
        return project.builds() > before;
    }

    private void assertFails(final String part, final boolean isUnavailable) {
        final BuildFailure failure = assertThrows(BuildFailure.class, this::builds);
        assertTrue(failure.getMessage().contains(part), failure.getMessage());
        assertEquals(isUnavailable, failure.isUnavailable());
    }

    @Test
    void shouldBuildAgainOnlyForAVariableThatAnOptionPasses() throws IOException {
        offer("docker", "");
        options = List.of("--build-arg", "STAGE");
        project.environment.put("STAGE", "staging");
        assertTrue(builds());
        project.environment.put("OTHER", "any");
        assertFalse(builds());
        project.environment.put("STAGE", "production");
        assertTrue(builds());
    }

    @ParameterizedTest
    @CsvSource({"a.txt, '', false", "Dockerfile, COPY .env /, true", ".dockerignore, !.env, true"})
    void shouldShowAnIgnoredSecretToTheBuildOnlyOnRequest(
            final String file, final String line, final boolean isSeen) throws IOException {
        offer("docker", "");
        project.write(".gitignore", ".env");
        project.write(".env", "");
        project.write(".npmrc", "");
        project.write(file, line);

        assertTrue(builds());
        final List<String> seen = Files.readAllLines(dir.resolve("seen"));
        assertEquals(isSeen, seen.contains(".env"));
        assertTrue(seen.contains(".npmrc"));
        assertEquals(isSeen, new ImageContext(source()).warning().isEmpty());
    }

    @Test
    void shouldBuildAgainIfTheToolHasAnotherBaseImage() throws IOException {
        offer("docker", "test \"$2 $4\" = 'inspect own:2' && exec cat '%s/id'".formatted(dir));
        project.write(
                "Dockerfile",
                "ARG TAG=1\r\nFROM --platform=linux/amd64 own:${TAG} AS first\r\nFROM first");
        options = List.of("--build-arg=TAG=2");
        Files.writeString(dir.resolve("id"), "a".repeat(64));
        assertTrue(builds());
        assertFalse(builds());

        Files.writeString(dir.resolve("id"), "b".repeat(64));
        assertTrue(builds());
        Files.delete(dir.resolve("id"));
        assertFalse(builds());
    }

    @Test
    void shouldLoadTheResultOfAnotherBuilderUnderANewTag() throws IOException {
        offer("docker", "test $1 = rmi && echo $2 >'%s/removed'".formatted(dir));
        project.environment.put("BUILDX_BUILDER", "remote");
        assertTrue(builds());
        final String first = Files.readString(dir.resolve("arguments"));
        assertTrue(first.contains(" --load "), first);

        project.write("app.py", "22");
        assertTrue(builds());
        final String tag = "--tag=" + Files.readString(dir.resolve("removed")).strip() + ' ';
        assertTrue(first.contains(tag), first);
        assertFalse(Files.readString(dir.resolve("arguments")).contains(tag));
    }

    @Test
    void shouldBuildAndWatchOnlyWhatTheImageIsMadeOf() throws IOException {
        offer("docker", "");
        project.write(".dockerignore", "\uFEFFlogs\r\n!logs/kept\r\nDockerfile\r\n");
        assertTrue(builds());
        final Object stamps = new ImageContext(source()).stamps();
        for (final String name :
                List.of("logs/today", ".git/HEAD", ".berth/key", ".aws-sam/build.toml")) {
            project.write(name, "new");
        }
        assertFalse(builds());
        assertEquals(stamps, new ImageContext(source()).stamps());
        project.write("app.py", "22");
        assertNotEquals(stamps, new ImageContext(source()).stamps());
        assertTrue(builds());
        project.write("logs/kept", "");
        Files.createSymbolicLink(project.root.resolve("link"), Path.of("nowhere"));
        project.write("Dockerfile", "FROM scratch\nCOPY .git/ /history");
        assertTrue(builds());
        assertEquals(
                Set.of("app.py", "link", "logs/kept", ".git/HEAD"),
                Set.copyOf(Files.readAllLines(dir.resolve("seen"))));
        assertEquals(1, FileTrees.list(project.cache.resolve("images")).size());
    }

    @Test
    void shouldBuildAgainAfterDamageWithOtherOptionsOrIfForced() throws IOException {
        offer("docker", "");
        assertTrue(builds());
        Files.writeString(FileTrees.list(project.cache.resolve("images")).get(0), "damaged");
        assertTrue(builds());
        options = List.of("--target=final");
        assertTrue(builds());
        project.isForced = true;
        assertTrue(builds());
        assertTrue(
                Files.readString(dir.resolve("arguments"))
                        .contains("--platform=linux/amd64 --no-cache --target=final"));
    }

    @Test
    void shouldGiveTheToolUtf8IfTheDockerfileIsInUtf16() throws IOException {
        final String text = "FROM scratch\r\nLABEL city=Zürich\r\n";
        Files.writeString(source().file(), text, StandardCharsets.UTF_16);
        final Path copy = Files.createDirectory(dir.resolve("copy"));
        assertEquals(text, Files.readString(new ImageContext(source()).copyTo(copy).file()));

        offer("docker", "");
        assertTrue(builds());
        assertFalse(builds());
    }

    @Test
    void shouldTellAnUnavailableToolFromAFaultyBuild() throws IOException {
        assertFails("none of docker, podman and buildah is on the PATH", true);
        offer("docker", "echo 'no engine runs'; exit 1");
        assertFails("no engine runs", true);
        offer("podman", "[ $1 = build ] && echo 'dial tcp: no route' && exit 125");
        assertFails("podman cannot reach its registry", true);
        offer("podman", "[ $1 = build ] && echo 'Error: building at STEP 2' && exit 1");
        assertFails("building at STEP 2", false);
        project.environment.put("BERTH_IMAGE_BUILDER", "buildah");
        assertFails("buildah is not on the PATH", true);
        project.environment.put("BERTH_IMAGE_BUILDER", "other");
        assertFails("must be docker, podman or buildah", false);
        project.write(".dockerignore", "[a");
        assertFails("'[a' in its .dockerignore", false);
        Files.delete(source().file());
        assertFails("Dockerfile does not exist", true);
    }

    @Test
    void shouldSayThatAMissingFileIsIgnored() throws IOException {
        project.write("Dockerfile", "FROM scratch\nCOPY secret.env /");
        project.write("secret.env", "");
        project.write(".dockerignore", "*.env");
        offer("podman", "[ $1 = build ] && echo 'stat /secret.env: no such file' && exit 1");
        assertFails("needs secret.env, which its .dockerignore excludes", false);
        offer("podman", "[ $1 = build ] && echo 'Error: COPY secret.env: disk full' && exit 1");
        assertFails("disk full", false);
    }

    @ParameterizedTest
    @CsvSource({
        "*.md, a.md, true",
        "*.md, d/a.md, false",
        "**/*.md, a.md, true",
        "**/*.md, d/e/a.md, true",
        "/d/, d/a, true",
        "./x/../d, d, true",
        "d, dd, false",
        "d/**, d/e/a, true",
        "a?, a/, false",
        "[a-c]x, bx, true",
        "[^a-c]x, bx, false",
        "\\*, a, false",
        "a.(b)+, a.(b)+, true",
        "*;! src, src/a, false",
        "!a;*, a, true",
        "'#a', '#a', false",
        "., a, false"
    })
    void shouldMatchAsDockerDocuments(
            final String lines, final String path, final boolean isExcluded) {
        assertEquals(isExcluded, new DockerIgnore(lines.replace(';', '\n')).excludes(path));
    }
}
