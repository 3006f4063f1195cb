package io.berth.build;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.FileTrees;
import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import io.berth.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cache, the workspace and the running of tools, shown with SAM's Makefile method. */
class BuilderTest {
    private Project project;
    private BuildRequest request;

    @BeforeEach
    void create(@TempDir final Path scratch) throws IOException {
        project = new Project(scratch).offer("make");
        project.write("fn/a.txt", "one");
        recipe("cat *.txt > made; cp made \"$(ARTIFACTS_DIR)/bootstrap\"");
        request = project.request("fn", "provided.al2023", "bootstrap", Project.method("makefile"));
    }

    private void recipe(final String commands) throws IOException {
        project.write("fn/Makefile", "build-Fn:\n\t@" + commands + '\n');
    }

    private String built() throws Exception {
        return project.run(project.build(request), "cat", "bootstrap");
    }

    @Test
    void shouldBuildAgainOnlyIfTheContentHasChanged() throws Exception {
        final Path added = project.write("fn/b.txt", "two");
        assertEquals("onetwo", built());
        Files.setLastModifiedTime(added, FileTime.fromMillis(0));
        project.write("README.md", "This file is no input.");
        assertEquals("onetwo", built());
        assertEquals(1, project.builds());

        Files.setLastModifiedTime(project.write("fn/b.txt", "six"), FileTime.fromMillis(0));
        assertEquals("onesix", built());
        Files.delete(added);
        assertEquals("one", built());
        project.write("fn/b.txt", "two");
        assertEquals("onetwo", built());
        assertEquals(3, project.builds());

        project.isForced = true;
        assertEquals("onetwo", built());
        assertEquals(4, project.builds());
    }

    @Test
    void shouldLetABuildReadAnIgnoredSecretButDeployItOnlyOnRequest() throws Exception {
        project.write("fn/.env", "PASSWORD=dummy");
        final String copy =
                "cp -R . \"$(ARTIFACTS_DIR)\"; grep -c PASS .env > \"$(ARTIFACTS_DIR)/bootstrap\"";
        recipe(copy);
        assertTrue(project.build(request).names().contains(".env"));

        project.write(".gitignore", ".env");
        assertFalse(project.build(request).names().contains(".env"));
        assertEquals("1", built());
        assertEquals(2, project.warnings.stream().filter(line -> line.contains("'!.env'")).count());

        recipe(copy + "; cp .env \"$(ARTIFACTS_DIR)\"");
        assertTrue(project.build(request).names().contains(".env"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"jar cf $$OUT/app.jar .env", "cat .env > $$OUT/app; chmod +x $$OUT/app"})
    void shouldRefuseASecretWithinWhatTheBuildHasMade(final String command) throws Exception {
        project.offer("jar", "chmod").write("fn/.env", "PASSWORD=dummy");
        project.write(".gitignore", ".env");
        recipe("OUT=\"$(ARTIFACTS_DIR)\"; " + command);
        final String refusal =
                assertThrows(BuildFailure.class, () -> project.build(request)).getMessage();
        assertTrue(refusal.contains("would contain the secret"), refusal);

        project.write(".npmignore", "!.env");
        assertEquals(1, project.build(request).names().size());
    }

    @Test
    void shouldFindTheResultOfAnotherClone() throws Exception {
        final String digest = project.build(request).digest();
        Files.move(project.root.resolve("fn"), project.root.resolve("clone"));

        final Builder.Job job =
                project.job(
                                project.request(
                                        "clone",
                                        request.runtime(),
                                        "bootstrap",
                                        request.settings()))
                        .orElseThrow();

        assertEquals(digest, job.cached().orElseThrow().digest());
    }

    @Test
    void shouldFollowPathsOutOfTheDirectoryButNotToOneAboveIt() throws Exception {
        project.write("common/text", "outside");
        project.write("secret", "");
        recipe("(cat ../common/text; ls ../) > \"$(ARTIFACTS_DIR)/bootstrap\"");
        assertEquals("outsidecommon\nfn", built());

        project.write("common/text", "edited ");
        assertEquals("edited common\nfn", built());
    }

    @Test
    void shouldBuildAgainIfTheStoredResultIsDamaged() throws Exception {
        final Archive archive = project.build(request);
        Files.write(archive.file(), new byte[(int) archive.bytes()]);

        assertEquals("one", built());
        assertEquals(2, project.builds());
    }

    @Test
    void shouldCountNoStepAsDoneAfterAClearingHasStoppedHalfway() throws Exception {
        final Path directory = Files.createDirectories(project.cache.resolve("workspace"));
        try (BuildWorkspace workspace =
                new BuildWorkspace(directory, new Tools(project.environment, project))) {
            for (int i = 0; i < 20; i++) {
                workspace.once("step" + i, "key", () -> {});
            }
            // Java cannot delete a path of this length, which stops the clearing as a signal would.
            final String name = "d".repeat(200);
            project.runIn(
                    directory,
                    "bash",
                    "-c",
                    "for i in {1..30}; do mkdir " + name + "; cd " + name + "; done");
            try {
                assertThrows(IOException.class, workspace::clear);

                for (int i = 0; i < 20; i++) {
                    assertFalse(workspace.isDone("step" + i, "key"));
                }
            } finally {
                project.runIn(directory, "rm", "-r", name);
            }
        }
    }

    @Test
    void shouldNotStoreAnEditedFileUnderItsOldDigest() throws Exception {
        final Builder.Job job = project.job(request).orElseThrow();
        assertTrue(job.cached().isEmpty());
        project.write("fn/a.txt", "two");
        job.run();

        project.write("fn/a.txt", "one");
        assertEquals("one", built());
    }

    @Test
    void shouldNameTheCauseOfAFailureAndStoreNothing() throws Exception {
        recipe(
                "echo \"$(CURDIR)/a.c:1: error: no such type\"; cp a.txt \"$(ARTIFACTS_DIR)\"; exit 3");

        final BuildFailure failure = assertThrows(BuildFailure.class, () -> project.build(request));

        assertTrue(
                failure.getMessage()
                        .startsWith(
                                "make failed with exit code 2: %s/fn/a.c:1: error: no such type (its output is in "
                                        .formatted(project.root)),
                failure::getMessage);
        assertTrue(project.job(request).orElseThrow().cached().isEmpty());
        recipe("mkdir unused");
        assertEquals(
                "the build has produced no file",
                assertThrows(BuildFailure.class, () -> project.build(request)).getMessage());
    }

    @Test
    void shouldNeverPackACacheThatLiesAmongTheSources() throws Exception {
        final Path cache = request.path().resolve("cache");
        final SourceTree before = new SourceTree(request.path());

        new Builder(cache, project.environment, project, false).jobFor(request).orElseThrow().run();

        assertEquals(before, new SourceTree(request.path()));
    }

    @Test
    void shouldNeverUseTheResultOfOtherVariables() throws Exception {
        // The name appears in no source, as if a tool read the variable.
        recipe("env | grep ^STA > \"$(ARTIFACTS_DIR)/bootstrap\"");
        for (final String stage : List.of("staging", "production", "staging")) {
            project.environment.put("STAGE", stage);
            assertEquals("STAGE=" + stage, built());
        }
        assertEquals(2, project.builds());
    }

    @Test
    void shouldFindTheResultInANewShellOrJobWhoseVariablesTheBuildDoesNotGet() throws Exception {
        recipe("env | grep -c =of-job > \"$(ARTIFACTS_DIR)/bootstrap\"");
        project.write("fn/.github/workflows/deploy.yml", "run: echo $GITHUB_RUN_ID");
        project.write("fn/.npmrc", "_authToken=${CI_JOB_TOKEN}");
        final Path programs = Path.of(project.environment.get("PATH"));
        for (final String job : List.of("of-job-1", "of-job-2")) {
            Stream.of(
                            "GITHUB_RUN_ID",
                            "CI_COMMIT_SHA",
                            "TERM_SESSION_ID",
                            "OLDPWD",
                            "CI_JOB_TOKEN",
                            "SSH_AUTH_SOCK")
                    .forEach(name -> project.environment.put(name, job));
            project.environment.put(
                    "PATH",
                    Files.createSymbolicLink(programs.resolveSibling(job), programs).toString());
            assertEquals("2", built(), "only the login and the agent's socket reach the build");
        }
        assertEquals(1, project.builds());

        project.offer("node");
        assertTrue(project.job(request).orElseThrow().cached().isEmpty(), "the tools differ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GITHUB_SHA", "NPM_TOKEN"})
    void shouldPassAndCountAVariableOfTheJobThatASourceNames(final String name) throws Exception {
        recipe("echo $$" + name + " > \"$(ARTIFACTS_DIR)/bootstrap\"");
        for (final String value : List.of("first", "second")) {
            project.environment.put(name, value);
            assertEquals(value, built());
        }
    }

    @Test
    void shouldInstallPackagesAgainWithOtherVariables() throws Exception {
        Files.writeString(
                        Path.of(project.environment.get("PATH"), "npm"),
                        "#!/bin/sh\nmkdir -p node_modules/a; echo $npm_config_registry > node_modules/a/origin")
                .toFile()
                .setExecutable(true);
        project.write("node/package.json", "{\"dependencies\": {\"a\": \"1\"}}");
        request = project.request("node", "nodejs22.x", "app.js");
        for (final String registry : List.of("staging", "production")) {
            project.environment.put("npm_config_registry", registry);
            assertEquals(
                    registry, project.run(project.build(request), "cat", "node_modules/a/origin"));
        }
    }

    @Test
    void shouldBuildGoAgainIfAVariableChangesTheResult() throws Exception {
        final Path go = Path.of(project.environment.get("PATH"), "go");
        Files.writeString(go, "#!/bin/sh\necho $CGO_ENABLED > \"$4\"").toFile().setExecutable(true);
        project.write("go/go.mod", "module a");
        project.write("go/main.go", "package main");
        request = project.request("go", "provided.al2023", "bootstrap");
        assertEquals("0", built());

        project.environment.put("CGO_ENABLED", "1");
        assertEquals("1", built());
    }

    @Test
    void shouldReadEachListThatTheRequirementsInclude() throws Exception {
        project.write("fn/requirements.txt", "-r ../lists/prod.txt");
        project.write("lists/prod.txt", "-r base.txt");
        final Path base = project.write("lists/base.txt", "a");

        assertTrue(
                project.job(project.request("fn", "python3.13", "app.py"))
                        .orElseThrow()
                        .sources()
                        .contains(base));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nodejs22.x | package.json | {\"dependencies\": {}}",
                "python3.13 | pyproject.toml | [project]",
                "python3.13 | Pipfile | [packages]"
            })
    void shouldRefuseAListOfPackagesThatCannotBeRead(
            final String runtime, final String name, final String text) throws Exception {
        request = project.request("fn", runtime, "app.js");
        final Path file = project.write("fn/" + name, text);
        assertEquals(Optional.empty(), warning());

        project.write("fn/" + name, text.substring(0, text.length() - 1));
        assertHas(
                assertThrows(BuildFailure.class, this::warning).getMessage(),
                file + " has a syntax error");
    }

    private Optional<String> warning() throws IOException {
        return new Builder(project.cache, Map.of(), project, false).checkLists(request);
    }

    @Test
    void shouldMoveANodeLayerThatHasNoManifest() throws Exception {
        project.write("layer/a.js", "");

        assertEquals(
                List.of("nodejs/a.js"),
                project.build(
                                project.request(
                                        "layer", "nodejs22.x", null, Project.method("nodejs22.x")))
                        .names());
    }

    @Test
    void shouldNameTheRemedyIfTheCacheCannotBeWritten() throws Exception {
        Files.createFile(project.cache);

        final BuildFailure failure = assertThrows(BuildFailure.class, () -> project.build(request));

        assertTrue(failure.getMessage().contains("BERTH_BUILD_CACHE"), failure::getMessage);
    }

    @Test
    void shouldKeepTheKeysOfTheClusterAndTheCopiesFromOthers() throws Exception {
        project.environment.put("BERTH_KEY", "key");
        project.environment.put("NPM_TOKEN", "token");
        recipe("echo \"$$BERTH_KEY$$NPM_TOKEN\" > \"$(ARTIFACTS_DIR)/bootstrap\"");

        assertEquals("token", built());
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(project.cache)));
    }

    @Test
    void shouldEndTheToolsWhenItIsInterrupted() throws Exception {
        final Path pidFile = project.cache.resolveSibling("pid");
        recipe("sleep 300 & echo $$! > " + pidFile + "; wait");
        final Thread thread = new Thread(new FutureTask<>(project.job(request).orElseThrow()::run));
        thread.start();
        try {
            Eventually.await(
                    Duration.ofSeconds(60),
                    () -> "the tool runs",
                    () -> pidFile.toFile().length() > 0);
        } finally {
            thread.interrupt();
        }

        final Path command = Path.of("/proc", Files.readString(pidFile).strip(), "exe");
        Eventually.await(
                Duration.ofSeconds(60), () -> "the tool has ended", () -> !Files.exists(command));
        thread.join();
    }

    @Test
    void shouldDeleteOldResultsAndSurplusWorkspacesButNothingInUse() throws Exception {
        final Path old = project.build(request).file();
        age(old, Duration.ofDays(31));
        final Path foreign = Files.createFile(old.resolveSibling("report.zip"));
        age(foreign, Duration.ofDays(31));
        final Path workspaces = project.cache.resolve("workspaces");
        for (int i = 0; i < 2 * BuildCache.MAX_WORKSPACES; i++) {
            age(
                    Files.createDirectory(workspaces.resolve("%016d".formatted(i))),
                    Duration.ofDays(1).plusHours(i));
        }
        project.write("fn/a.txt", "two");

        assertNotEquals(old, project.build(request).file());

        assertFalse(Files.exists(old));
        assertTrue(Files.exists(foreign));
        assertEquals(BuildCache.MAX_WORKSPACES, FileTrees.list(workspaces).size());
        assertEquals(
                List.of(true, false),
                List.of(
                        Files.exists(workspaces.resolve("%016d".formatted(0))),
                        Files.exists(workspaces.resolve("%016d".formatted(59)))));
    }

    private static void age(final Path path, final Duration age) throws IOException {
        Files.setLastModifiedTime(path, FileTime.from(Instant.now().minus(age)));
    }
}
