package io.berth.build;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.BadCode;
import io.berth.templates.BuildSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which code is built, and which may be deployed without its build. No tool is on the PATH. */
class RecipesTest {
    private Project project;

    @BeforeEach
    void create(@TempDir final Path scratch) throws IOException {
        project = new Project(scratch);
    }

    /** Each file is newer than the one before it. */
    private void write(final String files) throws IOException {
        long timeS = 1_000;
        for (final String file : files.split(" & ")) {
            final String[] parts = (file + "=").split("=", 2);
            final String text = parts[1].replaceFirst("=$", "").replace("\\n", "\r\n");
            Files.setLastModifiedTime(
                    project.write("fn/" + parts[0].strip(), text.replace("ELF", "\177ELF")),
                    FileTime.fromMillis(1_000 * timeS++));
        }
    }

    /** Returns the build that the files lack, for someone who trusts the results among them. */
    private String choiceFor(final BuildRequest request) throws IOException {
        final SourceIndex index = new SourceIndex(project.cache);
        index.keepsOwnResults = true;

        return Recipes.choose(request, index).map(BuildRecipe::tool).orElse("none");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    nodejs22.x | app.js    | app.js & package.json={"devDependencies":{"a":"1"}}                          | none
                    nodejs22.x | app.js    | app.js & package.json={"dependencies":{"a":"1"}} & node_modules/a/index.js   | npm
                    nodejs22.x | app.js | app.js & package.json={"devDependencies":{"a":"1"}} & node_modules/a/index.js | npm
                    nodejs22.x | app.js | app.js & package.json={"optionalDependencies":{"a":"1"}} | npm
                    python3.12 | app.py | app.py=import a_b & Pipfile=[packages]\\na-b = "*" | pipenv
                    python3.12 | app.py | app.py & pyproject.toml=[tool.poetry.dependencies]\\npython = "3"\\na = "1" | poetry
                    python3.12 | app.py | app.py & pyproject.toml=[tool.poetry.dependencies]\\npython = "3" | none
                    python3.12 | app.py | app.py & requirements.txt=a & Pipfile=[packages]\\na = "*" | uv or pip
                    nodejs22.x | app.js    | app.js & package.json={broken                                                | none
                    nodejs22.x | app.js    | app.js=require('own') & package.json={"dependencies":{"a":"1"}} & node_modules/own/index.js | npm
                    nodejs22.x | app.js    | app.js & app.ts                                                              | esbuild
                    nodejs22.x | app.js | app.ts & app.js | none
                    nodejs22.x | src/app.js | src/app.js & package.json={"scripts":{"build":"x"}} | none
                    nodejs22.x | dist/app.js | src/app.js & dist/app.js & package.json={"scripts":{"build":"x"}} | npm
                    nodejs22.x | lib/app.js | .gitignore=lib & lib/app.js & src/app.js & package.json={"scripts":{"build":"x"}} | npm
                    provided | bootstrap | go.mod & main.go=package main\\n//go:embed a.txt & bootstrap=ELF & a.txt | Go
                    provided | bootstrap | a.txt & go.mod & main.go=package main & bootstrap=ELF & a.txt | none
                    nodejs22.x | app.js    | app.js & package.json={"dependencies":{"a":"1"}}                             | npm
                    nodejs22.x | app.js    | app.js=\\n  require('a') & package.json={"dependencies":{"a":"1"}} & yarn.lock | Yarn
                    nodejs22.x | app.js    | app.js & package.json={"dependencies":{"a":"1"}} & pnpm-lock.yaml            | pnpm
                    nodejs22.x | app.js    | app.ts                                                                       | esbuild
                    python3.12 | app.py    | app.py & requirements.txt=# nothing\\n--index-url x                          | none
                    python3.12 | app.py    | app.py & requirements.txt=Py.YAML>1 & py_yaml-6.dist-info/METADATA           | uv or pip
                    python3.12 | app.py    | app.py & requirements.txt=flask & flask/__init__.py                          | uv or pip
                    python3.12 | app.py    | app.py=import yaml & more.txt=PyYAML & requirements.txt=-r more.txt          | uv or pip
                    java21     | A.class   | pom.xml & src/main/java/A.java                                               | Maven
                    java21     | A.class   | pom.xml & src/main/java/A.java & target/a.jar & README.txt                   | none
                    java21     | A.class   | pom.xml & target/a.jar & src/main/java/A.java                                | Maven
                    java21     | A.class   | pom.xml=<dependency>gson</dependency> & target/a.jar                         | Maven
                    java21     | A.class   | pom.xml=<dependency>gson</dependency> maven-shade-plugin & target/a.jar      | none
                    java21     | A.class   | build.gradle.kts                                                             | Gradle
                    provided   | bootstrap | go.mod & main.go=package main                                                | Go
                    provided   | bootstrap | go.mod & main.go=package main & bootstrap=ELF                                | none
                    provided   | bootstrap | go.mod & bootstrap=ELF & main.go=package main                                | Go
                    provided   | bootstrap | go.mod & bootstrap=#!/bin/sh & main.go=package main                          | none
                    provided   | bootstrap | Makefile=build-Fn:                                                           | make build-Fn
                    provided   | bootstrap | makefile=build-Fn:                                                           | make build-Fn
                    provided   | bootstrap | Makefile=build-Fn: & bootstrap                                               | none
                    ~~         | app.py    | app.py & requirements.txt=a & package.json={"dependencies":{"b":"1"}}        | uv or pip
                    """)
    void shouldBuildOnlyWhatNeedsIt(
            final String runtime, final String handler, final String files, final String expected)
            throws IOException {
        write(files);

        assertEquals(
                expected, choiceFor(project.request("fn", runtime, handler, Project.method(""))));
        assertEquals(
                "none", choiceFor(project.request("fn", runtime, handler, BuildSettings.NONE)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nodejs22.x|app.js|app.ts & app.js|esbuild",
                "java21|A.class|pom.xml & src/main/java/A.java & target/a.jar|Maven",
                "provided|bootstrap|go.mod & main.go=package main & bootstrap=ELF|Go"
            })
    void shouldBuildAlthoughAnOwnResultIsNewerThanItsSources(
            final String runtime, final String handler, final String files, final String tool)
            throws IOException {
        write(files);
        final BuildRequest request = project.request("fn", runtime, handler);
        assertEquals("none", choiceFor(request));

        final Builder.Job job = project.job(request).orElseThrow();
        assertTrue(job.title().endsWith(" with " + tool), job::title);
        assertFalse(job.isDispensable());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nodejs22.x|app.js|app.js & app.ts",
                "nodejs22.x|dist/app.js|src/app.js & dist/app.js & package.json={\"scripts\":{\"build\":\"x\"}}",
                "nodejs22.x|app.js|package.json={\"dependencies\":{\"a\":\"2\"}} & node_modules/a/index.js",
                "python3.12|app.py|app.py=import bs4 & requirements.txt=beautifulsoup4",
                "python3.12|app.py|requirements.txt=a==2 & a-1.dist-info/METADATA",
                "python3.12|app.py|app.py=import a & Pipfile=[packages]\\na = \"*\"",
                "java21|A.class|pom.xml & target/a.jar & src/main/java/A.java",
                "provided|bootstrap|go.mod & bootstrap=ELF & main.go=package main"
            })
    void shouldNotDeployFilesThatMayBeOutdatedInPlaceOfAFailedBuild(
            final String runtime, final String handler, final String files) throws IOException {
        write(files);
        final Builder.Job job = project.job(project.request("fn", runtime, handler)).orElseThrow();
        assertTrue(assertThrows(BuildFailure.class, job::run).isUnavailable());
        assertFalse(job.isDispensable());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "java21|A.class|pom.xml & src/main/resources/a/b.txt & target/a.jar|src/main/resources/a/b.txt",
                "provided|bootstrap|go.mod & main.go=package main & debug.go=package main & bootstrap=ELF|debug.go",
                "provided|bootstrap|go.mod=replace a => ../a & ../a/go.mod & ../a/a.go & ../a/b.go & main.go=package main & bootstrap=ELF|../a/b.go"
            })
    void shouldNotKeepAnOwnResultAfterASourceWasDeleted(
            final String runtime, final String handler, final String files, final String deleted)
            throws IOException {
        write(files);
        final BuildRequest request = project.request("fn", runtime, handler);
        assertEquals("none", choiceFor(request));

        final Path source = request.path().resolve(deleted).normalize();
        Files.delete(source);
        // The deletion stands for one that comes a while after the build.
        Files.setLastModifiedTime(source.getParent(), FileTime.from(Instant.now().plusSeconds(1)));
        assertNotEquals("none", choiceFor(request));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "python3.12|setup.py=setup(install_requires=[a])|requirements.txt",
                "python3.12|pyproject.toml=[project]\\ndynamic = [\"dependencies\"]|requirements.txt",
                "ruby3.3|Gemfile=gem \"a\"|vendor/bundle"
            })
    void shouldWarnOfAListOfPackagesThatNoToolReads(
            final String runtime, final String file, final String replacement) throws IOException {
        write(file);
        final BuildRequest request = project.request("fn", runtime, "app.py");
        assertTrue(
                new Builder(project.cache, Map.of(), project, false)
                        .checkLists(request)
                        .orElseThrow()
                        .contains(file.split("=")[0] + ": make " + replacement));

        write(replacement);
        assertEquals(
                Optional.empty(),
                new Builder(project.cache, Map.of(), project, false).checkLists(request));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "python3.12|pdm.lock & pyproject.toml=project.dependencies = [\"a\"]|pdm.lock: export a requirements.txt",
                "nodejs22.x|bun.lock & package.json={\"dependencies\":{\"a\":\"1\"}}|bun.lock: run 'npm install'"
            })
    void shouldRefuseALockThatNoToolReads(
            final String runtime, final String files, final String remedy) throws IOException {
        write(files);
        final Builder.Job job = project.job(project.request("fn", runtime, "app.js")).orElseThrow();
        assertHas(assertThrows(BuildFailure.class, job::check).getMessage(), remedy);
    }

    @Test
    void shouldInstallWhatALayerHasToo() throws IOException {
        write(
                "app.py=import flask & app.js=require('a') & requirements.txt=flask & package.json={\"dependencies\":{\"a\":\"1\"}}");
        project.layerFiles =
                Set.of("python/Flask-3.dist-info/METADATA", "nodejs/node_modules/a/package.json");

        assertEquals("uv or pip", choiceFor(project.request("fn", "python3.12", "app.py")));
        assertEquals("npm", choiceFor(project.request("fn", "nodejs20.x", "app.js")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1|1.0.0|''",
                "1|1.0.1|node_modules/a has 1.0.1, but LOCK has 1.0.0",
                "2|1.0.0|LOCK lists other dependencies than package.json"
            })
    void shouldSayWhereInstalledPackagesDifferFromTheLock(
            final String listed, final String installed, final String need) throws IOException {
        project.write("package.json", "{\"dependencies\": {\"a\": \"%s\"}}".formatted(listed));
        project.write("node_modules/a/package.json", "{\"version\": \"%s\"}".formatted(installed));
        final BuildRequest request = project.request(".", "nodejs20.x", "app.js");
        assertTrue(project.job(request).orElseThrow().need().startsWith("Berth cannot tell"));
        final Path lock =
                project.write(
                        "package-lock.json",
                        """
                {"packages": {"": {"dependencies": {"a": "1"}}, "node_modules/a": {"version": "1.0.0"},
                  "node_modules/tool": {"version": "1.0.0", "dev": true}, "node_modules/mac": {"version": "1.0.0", "os": ["darwin"]}}}""");

        final Builder.Job job = project.job(request).orElseThrow();
        assertEquals(need.replace("LOCK", lock.toString()), job.need());
        assertEquals(need.isEmpty(), job.isDispensable());
        assertEquals(" from " + lock, job.origin());
    }

    @ParameterizedTest
    @CsvSource({
        "lib.js, own, true",
        "app.js, tool, true",
        "lint.config.js, tool, false",
        "app.js, aws-sdk, false",
        "app.js, util, false"
    })
    void shouldNotLoseAPackageThatOnlyTheProjectsDirectoryHas(
            final String file, final String name, final boolean isKept) throws IOException {
        project.offer("npm").write("app.js", "");
        project.write(
                "package.json",
                "{\"dependencies\": {\"a\": \"1\"}, \"devDependencies\": {\"tool\": \"1\", \"aws-sdk\": \"2\"}}");
        project.write("node_modules/" + name + "/index.js", "");
        project.write(file, "require('" + name + "')");
        final Builder.Job job =
                project.job(project.request(".", "nodejs20.x", "app.js")).orElseThrow();

        if (isKept) {
            final BuildFailure failure = assertThrows(BuildFailure.class, job::check);
            assertTrue(
                    failure.getMessage().contains("would lose the package " + name),
                    failure::getMessage);
            assertFalse(job.isDispensable());
        } else {
            assertDoesNotThrow(job::check);
        }
    }

    @Test
    void shouldNotLoseAPackageThatWasCopiedIntoALayer() throws IOException {
        project.offer("npm").write("nodejs/package.json", "{\"dependencies\": {\"a\": \"1\"}}");
        project.write("nodejs/package-lock.json", "{\"packages\": {\"node_modules/leaf\": {}}}");
        for (final String name : List.of("a", "leaf", ".bin")) {
            project.write("nodejs/node_modules/" + name + "/index.js", "");
        }
        final BuildRequest layer = project.request(".", "nodejs20.x", null);
        assertDoesNotThrow(project.job(layer).orElseThrow()::check);

        project.write("nodejs/node_modules/@acme/own/index.js", "");
        final Builder.Job job = project.job(layer).orElseThrow();
        final BuildFailure failure = assertThrows(BuildFailure.class, job::check);
        assertTrue(failure.getMessage().contains("@acme/own"), failure::getMessage);
        assertFalse(job.isDispensable());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    nodejs22.x | app.ts                                                 | npm is not on the PATH: install Node.js
                    nodejs22.x | package.json={"dependencies":{"a":"1"}} & yarn.lock    | run 'npm install --global yarn'
                    python3.12 | requirements.txt=a                                     | neither uv nor pip is on the PATH
                    java21     | pom.xml                                                | mvn is not on the PATH: install Maven
                    java21     | build.gradle                                           | gradle is not on the PATH: install Gradle
                    provided   | go.mod & main.go=package main                          | go is not on the PATH: install Go
                    provided   | Makefile=build-Fn:                                     | make is not on the PATH
                    """)
    void shouldNameAMissingTool(final String runtime, final String files, final String remedy)
            throws IOException {
        write(files);
        final Builder.Job job =
                project.job(project.request("fn", runtime, "app.js", Project.method("")))
                        .orElseThrow();

        final BuildFailure failure = assertThrows(BuildFailure.class, job::check);

        assertTrue(failure.getMessage().contains(remedy), failure::getMessage);
        assertEquals(failure.getMessage(), assertThrows(BuildFailure.class, job::run).getMessage());
    }

    @Test
    void shouldChooseARecipeOrGiveOneLineForAnyManifest() throws IOException {
        final List<String> parts =
                List.of(
                        "{",
                        "}",
                        "[",
                        "]",
                        "\"",
                        ":",
                        ",",
                        "\n",
                        "\\",
                        "../",
                        "./",
                        "*",
                        "\0",
                        "é",
                        " ",
                        "-r ",
                        "-e ",
                        "#",
                        "\"dependencies\":{\"a\":\"file:",
                        "\"workspaces\":[\"",
                        "<module>",
                        "</module>",
                        "[project]\ndependencies=",
                        "requirements.txt");
        final long seed = 3_838_668_095_177L;
        final Random random = new Random(seed);
        for (int round = 0; round < 150; round++) {
            for (final String file :
                    List.of(
                            "package.json",
                            "pnpm-workspace.yaml",
                            "requirements.txt",
                            "pom.xml",
                            "app.ts")) {
                final StringBuilder text = new StringBuilder();
                random.ints(random.nextInt(12), 0, parts.size())
                        .forEach(i -> text.append(parts.get(i)));
                project.write("fn/" + file, text.toString());
            }
            for (final String runtime : List.of("nodejs20.x", "python3.12", "java17")) {
                try {
                    final Optional<Builder.Job> job =
                            project.job(project.request("fn", runtime, "app.js"));
                    assertTrue(job.isEmpty() || job.get().cached().isEmpty());
                } catch (final BadCode refusal) {
                    assertEquals(1, refusal.getMessage().lines().count());
                } catch (final RuntimeException crash) {
                    throw new AssertionError("seed " + seed, crash);
                }
            }
        }
    }
}
