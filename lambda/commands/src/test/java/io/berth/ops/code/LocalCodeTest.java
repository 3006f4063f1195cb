package io.berth.ops.code;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.errors.UserError;
import io.berth.manifest.FunctionRuntime;
import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LocalCodeTest {
    @TempDir private Path dir;
    private final List<String> notes = new ArrayList<>();

    /** Of {@code name:content;name:content}, with ~ for a line feed and ^ for a carriage return. */
    private Path tree(final String files) throws IOException {
        for (final String file : files.split(";")) {
            final String[] parts = file.split(":", 2);
            final Path path = dir.resolve("tree").resolve(parts[0]);
            Files.createDirectories(path.getParent());
            Files.writeString(path, parts[1].replace('~', '\n').replace('^', '\r'));
        }
        return dir.resolve("tree");
    }

    private String entry(final Path path, final String handler) {
        try (LocalCode code =
                LocalCode.of(path, new EntryPoint(null, handler), false, notes::add)) {
            return (code.entry().runtime().text() + ' ' + code.entry().handler()).strip();
        }
    }

    @Test
    void shouldLeaveTheBootstrapToALayerOnlyIfThereIsOne() throws IOException {
        final Path path = tree("index.php:<?php");
        final EntryPoint given = new EntryPoint(FunctionRuntime.PROVIDED, "index.php");
        try (LocalCode code = LocalCode.of(path, given, true, notes::add)) {
            assertEquals(given, code.entry());
        }
        assertThrows(UserError.class, () -> LocalCode.of(path, given, false, notes::add));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "hi.py:\uFEFFdef greet(event, context):^~ | | python hi.greet",
                "a.py:def parse(event):~def lambda_handler(e, c):;test_a.py:def handler( | | python a.lambda_handler",
                "main.py:handler = Mangum(app);other.py:def handler(e, c): | | python main.handler",
                "index.js:exports.help = 1~module.exports.handler = f | | node index.handler",
                "src/app.mjs:export const lambdaHandler = f;node_modules/x/index.js:exports.handler = | | node src/app.lambdaHandler",
                "a.cjs:module.exports = { parse, handler } | | node a.handler",
                "bootstrap:#!/bin/sh~;app.py:def handler(e, c): | | provided",
                "p/m.py:;index.js:exports.handler = | p.m.go | python p.m.go",
                "app.rb:def help(a)~end~def run(event:, context:) | | ruby app.run",
                "a.rb:module Shop~  class Old~  end~  class Cart~    def self.add(event:, context:) | | ruby a.Shop::Cart.add",
                "a.rb:def handler(event:, context:);b.py:def go(event, c): | | python b.go",
                "lib/a.rb:;b.txt: | lib/a.Cart.add | ruby lib/a.Cart.add",
                "main:\177ELF;helper:\177ELF;LICENSE:text | | go main",
                "bin/cart:\177ELF;b.txt: | bin/cart | go bin/cart",
                "a/B.class: | a.B::go | java a.B::go"
            })
    void shouldFindTheHandlerInADirectoryAndInAZipOfItsFolder(
            final String files,
            final String handler,
            final String expected,
            @TempDir final Path other)
            throws IOException {
        assertEquals(expected, entry(tree(files), handler));
        assertEquals(List.of(), notes);

        assertEquals(
                expected,
                entry(new SourceTree(dir).pack(other.resolve("Archive.ZIP")).file(), handler));
        assertEquals(
                List.of("all files of the zip are in tree/, so that directory is used as the code"),
                notes);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a.py:def handler(;b.js:exports.handler = | | --handler a.handler, or --runtime node --handler b.handler",
                "a.py:print(1) | | no handler is found",
                "a.py:def handler( | b.handler | no file in the code matches",
                "cart.v2.py:def handler( | | import cart.v2.py: rename it",
                "bootstrap:#!/bin/sh^~ | | LF line ends",
                "bootstrap:\uFEFF#!/bin/sh | | byte order mark",
                "pom.xml: | | mvn package",
                ".DS_Store: | | has no file"
            })
    void shouldSayWhatWouldBeRight(final String files, final String handler, final String advice) {
        final String line =
                assertThrows(UserError.class, () -> entry(tree(files), handler)).getMessage();

        assertTrue(line.contains(advice), line);
    }

    /** Compiles classes of the package shop beside stand-ins for the interfaces of handlers. */
    private Path compiled(final String classes) throws IOException {
        final String lambda = "com.amazonaws.services.lambda.runtime";
        final Path out = dir.resolve("classes");
        final List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-cp", out.toString(), "-d", out.toString()));
        for (final String name : List.of("RequestHandler", "RequestStreamHandler")) {
            arguments.add(source(name, "package " + lambda + "; public interface " + name + " {}"));
        }
        arguments.add(
                source(
                        "FunctionHandler",
                        "package io.berth.worker.function; public interface FunctionHandler {}"));
        arguments.add(source("Shop", "package shop; import " + lambda + ".*; " + classes));
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, arguments.toArray(String[]::new)));
        return out;
    }

    private String source(final String name, final String text) throws IOException {
        return Files.writeString(dir.resolve(name + ".java"), text).toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RequestHandler", "RequestStreamHandler"})
    void shouldFindTheClassThatImplementsAnInterfaceOfLambda(final String name) throws IOException {
        final Path classes =
                compiled(
                        "class Cart implements %s { class Inner implements %<s {} } class Holder { %<s held; }"
                                .formatted(name));
        final Path jar = new SourceTree(classes).pack(dir.resolve("shop.jar")).file();

        assertEquals("java shop.Cart", entry(jar, null));
        assertEquals("java shop.Cart", entry(jar, "shop.Cart"));
        assertEquals(List.of(), notes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"build.gradle", "build.gradle.kts"})
    void shouldTakeTheNewestJarThatCanRunOfAGradleProject(final String script) throws IOException {
        final Path project = tree(script + ":;build/libs/a-plain.jar:;build/libs/a-sources.jar:");
        assertTrue(
                assertThrows(UserError.class, () -> entry(project, null))
                        .getMessage()
                        .contains("gradle build"));
        final Path libs = project.resolve("build/libs");
        final Path all = libs.resolve("a-all.jar");
        new SourceTree(compiled("class Cart implements RequestHandler {}")).pack(all);
        Files.setLastModifiedTime(
                Files.createFile(libs.resolve("a.jar")), FileTime.fromMillis(1_000));
        Files.setLastModifiedTime(all, FileTime.from(Instant.now()));

        assertEquals("java shop.Cart", entry(LocalCode.built(project), null));
    }

    @Test
    void shouldTakeTheSubclassOfAnAbstractHandler() throws IOException {
        final Path classes =
                compiled(
                        "interface Till extends RequestHandler {} abstract class Base implements Till {} "
                                + "class Cart extends Base { long sum = 1L << 40; Runnable pay = () -> {}; }");

        assertEquals(
                "java shop.Cart",
                entry(new SourceTree(classes).pack(dir.resolve("shop.jar")).file(), null));
    }

    @Test
    void shouldTakeAHandlerThatIsNamedWithItsMethod() throws IOException {
        final Path classes =
                compiled(
                        "class Cart implements io.berth.worker.function.FunctionHandler {} class Till implements RequestHandler {}");

        assertEquals("handler shop.Cart", entry(classes, "shop.Cart::handle"));
        assertEquals("java shop.Till::handle", entry(classes, "shop.Till::handle"));
    }

    @Test
    void shouldBearDamagedClassFiles() throws IOException {
        final byte[] sound =
                Files.readAllBytes(
                        compiled("class Cart implements RequestHandler {}")
                                .resolve("shop/Cart.class"));
        final Random random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            final byte[] damaged = Arrays.copyOf(sound, 1 + random.nextInt(2 * sound.length));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            assertDoesNotThrow(() -> List.copyOf(ClassHead.of(damaged).parents()));
        }
    }

    @Test
    void shouldRefuseToGuessThatAProjectsJarIsCurrent() throws IOException {
        final Path project = tree("pom.xml:;src/main/java/A.java:;target/a.jar:");

        assertEquals(
                project
                        + ": this command builds nothing, and the project's jar may be outdated: build it, and name "
                        + project.resolve("target/a.jar"),
                assertThrows(UserError.class, () -> entry(project, null)).getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ".gitignore:.env;.env: | .env | false",
                ".gitignore:.env*^~;conf/.env.local: | conf/.env.local | false",
                ".gitignore:.env;.env:;.npmignore:!.env | .env | true",
                "conf/.gitignore:.env;conf/.env:;.npmignore:!.env | conf/.env | true",
                ".env: | .env | true",
                ".npmrc: | .npmrc | false",
                ".netrc: | .netrc | false",
                ".gitignore:certs/;certs/a.pem:BEGIN PRIVATE KEY | certs/a.pem | false",
                ".gitignore:*.pem;authority.pem:BEGIN CERTIFICATE | authority.pem | true",
                ".gitignore:*.key;staging.key: | staging.key | false",
                ".gitignore:*.json;service-account.json: | service-account.json | false",
                ".gitignore:config/;config/credentials.json: | config/credentials.json | false",
                ".gitignore:*.json;shop-4f3a.json:-----BEGIN PRIVATE KEY----- | shop-4f3a.json | false",
                ".gitignore:*.csv;admin.csv:AKIAIOSFODNN7EXAMPLE,x | admin.csv | false",
                ".gitignore:*.js;parse.js:-----BEGIN PRIVATE KEY----- | parse.js | true",
                ".gitignore:*.json;generated.json: | generated.json | true",
                ".gitignore:secrets/;secrets/db.txt: | secrets/db.txt | false",
                ".gitignore:*.js;secrets/read.js: | secrets/read.js | true",
                ".gitignore:vendor/;vendor/vault/secrets/a.py: | vendor/vault/secrets/a.py | true",
                ".gitignore:vendor/;vendor/sdk/credentials.json: | vendor/sdk/credentials.json | true"
            })
    void shouldLeaveOutOnlyTheSecretsThatNobodyHasAskedFor(
            final String files, final String name, final boolean isPacked) throws IOException {
        final Archive archive =
                LocalCode.pack(tree("app.py:;" + files), dir.resolve("code.zip"), notes::add);

        assertEquals(isPacked, archive.names().contains(name));
        assertEquals(
                !isPacked && !name.endsWith("rc"),
                notes.toString().contains("lists " + name + ", so Berth leaves"));
    }

    @Test
    void shouldLeaveOutAnIgnoredZipThatHasASecretOfTheProject() throws IOException {
        final Path project = tree("app.py:;.gitignore:*.zip\n.env;.env:A=b");
        new SourceTree(project.resolve(".env")).pack(project.resolve("earlier.zip"));
        new SourceTree(project.resolve("app.py")).pack(project.resolve("assets.zip"));

        final List<String> names =
                LocalCode.pack(project, dir.resolve("code.zip"), notes::add).names();
        assertEquals(
                List.of("assets.zip"),
                names.stream().filter(name -> name.endsWith(".zip")).toList());
    }

    @Test
    void shouldIgnoreWhatGitItselfIgnores() throws IOException {
        final Path project =
                tree(
                        "app.py:def handler(e, c):;.gitignore:.env.*;.env.defaults:;.env.local:;own.env:");
        Program.of("git", "init").in(project).ok();
        Program.of("git", "add", "--force", ".env.defaults").in(project).ok();
        tree(".git/info/exclude:own.env");

        try (LocalCode code =
                LocalCode.of(project, new EntryPoint(null, null), false, notes::add)) {
            assertEquals(List.of(".env.defaults", ".gitignore", "app.py"), code.archive().names());
        }
    }
}
