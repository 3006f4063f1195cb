package io.berth.system;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.FileTrees;
import io.berth.concurrent.Await;
import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import io.berth.testing.Berth;
import io.berth.testing.Output;
import io.berth.testing.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * From a directory to a result, by commands alone, on the one cluster that the first run starts.
 */
@Tag("long")
@Timeout(300)
@Tag("concurrent")
class ExamplesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final String IBAN = "GB82WEST12345698765432";

    @TempDir private static Path cluster;
    private static Berth berth;

    @TempDir private Path dir;

    @BeforeAll
    static void chooseCluster() {
        berth = BERTH.with("--dir", cluster);
    }

    @AfterAll
    static void stop() {
        berth.run("cluster stop");
    }

    private static String result(final String words, final Object... more) {
        return berth.ok(words, more).replaceAll("[\\s\"]", "");
    }

    /** A copy of an example, after its own tests have passed and said so. */
    private Path tested(final String example, final String verdict, final String... command)
            throws Exception {
        final Path copy = dir.resolve(example);
        Archive.unpack(
                new SourceTree(ROOT.resolve("examples").resolve(example))
                        .pack(dir.resolve("zip"))
                        .file(),
                copy,
                bytes -> {});
        Program.of("", List.of(command)).in(copy).run().exits(0).has(verdict);
        return copy;
    }

    @Test
    void shouldRunPythonAndShowItsLogAndErrors() throws Exception {
        Program.require("python3");
        final Path code = tested("python", "Ran 2 tests", "python3", "-m", "unittest");

        assertEquals("{words:3,top:{a:2,b:1}}", result("run", code, "{\"text\": \"a b A\"}"));
        final String again = berth.expect(0, "run", code).err();
        assertHas(
                again, "nothing changed", "counted 0 words", "berth cluster stop --dir " + cluster);
        assertHas(berth.expect(1, "run", code, "{\"text\": 7}").err(), "raise ValueError");
        assertHas(berth.run("run --label gpu", code).err(), "NOT_RUN(NO_LABELLED_WORKER)");
    }

    @Test
    void shouldTakeAPayloadEitherWayAndNameTheNextStep() throws Exception {
        Program.require("python3");
        final Path file = dir.resolve("slip.py");
        Files.writeString(file, "def handler(event, context): yield 'x' * event");
        assertEquals("xx", result("run --payload 2", file));
        assertEquals("xxx", result("invoke slip 3"));
        assertHas(berth.run("invoke slip 3 --payload 2").err(), "give only one of");
        assertHas(berth.run("run --payload 2", file, "3").err(), "give only one of");
        assertHas(berth.run("run", file, "7000000").err(), "berth invoke --stream");

        Files.writeString(file, "import time\ndef handler(event, context): time.sleep(60)");
        assertHas(berth.run("run --timeout 100ms", file).err(), "its setting --timeout");
        assertHas(berth.run("invoke slip --deadline 1ms").err(), "--deadline lets");

        Files.writeString(file, "1 / 0\ndef handler(event, context): pass");
        assertHas(berth.run("run", file).err(), "berth logs default/slip");
    }

    @Test
    void shouldRunNodeAndChangeOnlyWhatIsGiven() throws Exception {
        Program.require("node");
        final Path code = tested("node", "pass 2", "node", "--test");
        final Path env =
                Files.writeString(dir.resolve("env"), "BASE_URL=x://file/\r\nTOKEN=hush\r\n");

        assertEquals(
                "{slug:a-b,url:x://flag/a-b}",
                result(
                        "run --env BASE_URL=x://flag/ --env-file",
                        env,
                        code,
                        "{\"title\": \"A b\"}"));
        assertHas(
                berth.ok("functions update node --env BASE_URL=x://new/ --code", code),
                "is at revision 2");
        final Path report = dir.resolve("node.json");
        assertHas(result("functions describe node --json", report), "revision2");
        assertHas(Files.readString(report), "\"version\"");
        assertHas(berth.ok("functions set node --label", ""), "nothing changed");
        assertHas(result("functions describe node"), "labelsruntime=node");
        assertHas(result("invoke node --payload {}"), "x://new/untitled");
        assertHas(result("functions describe node"), "environmentBASE_URL=***,TOKEN=***");
        assertHas(
                berth.ok("functions update node --unset-env BASE_URL"),
                "changed: variable BASE_URL");
        assertHas(result("functions describe node --show-env"), "environmentTOKEN=hush");
        assertHas(
                berth.expect(0, "functions create default/node --memory 256").err(),
                "keeps its code");
        assertHas(result("invoke default/node --payload {}"), "slug:untitled");
        assertHas(berth.ok("functions create node --synthetic"), "kind is SYNTHETIC");
        assertHas(berth.expect(0, "functions create shop/hello").err(), "'hello' of tenant shop");
        berth.ok("functions describe hello --tenant shop");
        berth.ok("functions create shop/hello --tenant default");
        assertHas(berth.ok("functions delete shop/hello"), "default/shop/hello");

        final Output created = berth.expect(0, "functions url shop/hello");
        assertHas(created.err(), "is public");
        final String url = created.out().strip();
        assertHas(url, "/url/shop/hello/");
        assertEquals(url, result("functions url shop/hello --auth iam"));
        assertHas(berth.ok("functions describe shop/hello"), url + " (needs an access key)");
        berth.ok("functions url shop/hello --delete");
        assertHas(result("functions describe shop/hello"), "URLsnone");

        assertHas(berth.ok("functions recursion shop/hello"), "are stopped");
        berth.ok("functions recursion shop/hello Allow");
        assertHas(berth.ok("functions recursion shop/hello"), "are allowed");
    }

    @Test
    void shouldRunAShellScriptAlsoFromABackup() throws Exception {
        Program.require("curl");
        final String checksum = result("run", tested("shell", "sha256", "./test.sh"), "abc");
        assertHas(checksum, "{bytes:3,sha256:ba7816bf");

        berth.ok("cluster backup --to", dir.resolve("backup"));
        berth.ok("cluster stop");
        FileTrees.delete(cluster.resolve("node-0/data/code"));
        berth.ok("cluster restore --settle 0ms --without-events --from", dir.resolve("backup"));

        assertEquals(checksum, result("invoke shell --payload abc"));
    }

    @Test
    void shouldBuildAndRunJavaAndIsolateAHandler() throws Exception {
        final Path code =
                tested(
                        "java",
                        "Tests run: 2",
                        ROOT.resolve("mvnw").toString(),
                        "--offline",
                        "--batch-mode",
                        "-Dmaven.repo.local=" + repositoryWithFunctionApi(),
                        "-Dmaven.repo.local.tail="
                                + System.getProperty(
                                        "localRepository",
                                        System.getProperty("user.home") + "/.m2/repository"),
                        "package");
        final Path jar = code.resolve("target/iban.jar");

        assertEquals("{valid:true}", result("run", jar, IBAN));
        berth.ok("functions create apart --isolated --handler", jar + "#com.example.IbanCheck");
        berth.ok("functions create moved --handler", jar + "#com.example.IbanCheck");
        assertHas(berth.ok("functions update moved --isolated"), "kind is PROCESS, was HANDLER");
        Files.delete(jar);
        assertEquals("{valid:true}", result("invoke apart --payload", IBAN));
        assertEquals("{valid:false}", result("invoke moved --payload", IBAN + 1));
    }

    /** As after an install; plugins are read from the repository of this build. */
    private Path repositoryWithFunctionApi() throws IOException {
        final String version = Files.readString(ROOT.resolve("pom.xml")).split("</?version>")[1];
        final Path repository = dir.resolve("repository");
        final Path parent =
                Files.createDirectories(repository.resolve("io/berth/berth/" + version));
        final Path api =
                Files.createDirectories(repository.resolve("io/berth/function-api/" + version));
        Files.copy(ROOT.resolve("pom.xml"), parent.resolve("berth-" + version + ".pom"));
        Files.copy(
                ROOT.resolve("libraries/function-api/pom.xml"),
                api.resolve("function-api-" + version + ".pom"));
        new SourceTree(ROOT.resolve("libraries/function-api/target/classes"))
                .pack(api.resolve("function-api-" + version + ".jar"));
        return repository;
    }

    @Test
    void shouldRunAgainOnEachChangeAlsoAfterAMistake() throws Exception {
        Program.require("python3");
        final Path file = dir.resolve("live.py");
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        final Thread watch = new Thread(() -> berth.runPrinting(said, "run --watch", file));
        Files.createFile(file);
        watch.start();
        try {
            awaitRun(said, "no handler is found");
            Files.writeString(file, "def handler(event, context): return (");
            awaitRun(said, "SyntaxError");
            Files.writeString(file, "def handler(event, context): return 'men' + 'ded'");
            awaitRun(said, "\"mended\"");
        } finally {
            watch.interrupt();
            watch.join();
        }
    }

    private static void awaitRun(final ByteArrayOutputStream said, final String words) {
        assertTrue(
                Await.until(
                        LIMIT, () -> said.toString().matches("(?s).*" + words + ".*watching.*")),
                said::toString);
    }
}
