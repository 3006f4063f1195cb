package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.parse;
import static io.berth.system.lambda.ClientScripts.filesWith;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.berth.control.AnyNode;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalMasterKey;
import io.berth.ops.local.NodeFiles;
import io.berth.requests.SecretClient;
import io.berth.requests.SecretSource;
import io.berth.system.Callers;
import io.berth.system.TestCluster;
import io.berth.testing.Program;
import io.berth.wire.Identity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Secrets in real functions. Every value contains a mark, and functions return their variable
 * reversed.
 */
@Tag("long")
@Tag("concurrent")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SecretsTest {
    private static final String MARK = "Zq7marked";
    private static final String FUNCTIONS = "/2015-03-31/functions/";
    private static final String PYTHON =
            """
            import os, time
            def handler(event, context):
                time.sleep(0.05)
                return os.environ["V"][::-1]
            """;
    private static final String NODE =
            "exports.handler = async () => { await new Promise(r => setTimeout(r, 50)); return [...process.env.V].reverse().join(''); };";

    @TempDir private static Path home;
    @AutoClose private static TestCluster cluster;

    private static LocalCluster local;
    private static Path python;

    @BeforeAll
    static void start() throws IOException {
        Program.requireAll("python3", "node");
        python = Files.writeString(home.resolve("app.py"), PYTHON);
        cluster = TestCluster.of(oneNode().frontEnds(1).eventMembers(1));
        local = cluster.local();
    }

    /** Returns all that a command prints, which never has a value. */
    private static String berth(final int code, final String words, final Object... more) {
        final String text = cluster.berth().expect(code, words, more).text();
        assertLacks(text, MARK);
        return text;
    }

    private static Path file(final String text) throws IOException {
        return Files.writeString(home.resolve("input"), text);
    }

    private static void set(final String name, final String value) throws IOException {
        berth(0, "secrets set " + name + " --from-file", file(value));
    }

    /** Returns the function's variable, or else the error. */
    private static String call(final String function) {
        final JsonNode result =
                parse(cluster.send("POST", FUNCTIONS + function + "/invocations", "{}").body());
        return result.isTextual()
                ? new StringBuilder(result.asText()).reverse().toString()
                : result.toString();
    }

    @Test
    void shouldReplaceTheSandboxesOfFunctionsAndVersionsWithoutFailingACall() throws IOException {
        set("/shop/token", MARK + "0\r\n");
        berth(0, "functions create snake --timeout 20s --secret V=/shop/token --code", python);
        berth(0, "functions publish snake");
        berth(
                0,
                "functions create shared --timeout 20s --per-sandbox 4 --secret V=/shop/token --code",
                Files.writeString(home.resolve("index.js"), NODE));
        final List<String> names = List.of("snake", "snake:1", "shared", "shared");
        names.forEach(name -> assertEquals(MARK + 0, call(name)));
        final List<Runnable> calls =
                names.stream().<Runnable>map(name -> () -> assertHas(call(name), MARK)).toList();
        try (Callers load = new Callers(0, calls)) {
            for (final String value : List.of(MARK + " 'ü\" $x\n\\\n", MARK + "x".repeat(65_000))) {
                set("/shop/token", value);
                names.forEach(name -> assertEquals(value, call(name)));
            }
        }
        assertHas(berth(0, "secrets list"), "shared, snake, snake:1");
        assertHas(berth(0, "audit"), "set-secret:/shop/token");
    }

    @Test
    void shouldKeepAReferenceThroughLambdasApiAndRefuseToDeleteItsSecret() throws IOException {
        assertHas(
                berth(2, "functions create kept --secret V=kept --code", python),
                "berth secrets set kept");
        assertHas(berth(2, "secrets set kept " + MARK), "--from-file");
        set("kept", MARK);
        berth(0, "functions create kept --secret V=kept --code", python);
        final String path = FUNCTIONS + "kept/configuration";
        final ObjectNode variables =
                (ObjectNode)
                        parse(cluster.send("GET", path, "").body()).at("/Environment/Variables");
        assertEquals("{{berth-secret:kept}}", variables.get("V").asText());
        assertEquals(
                200,
                cluster.send(
                                "PUT",
                                path,
                                "{'Environment':{'Variables':" + variables.put("W", "1") + "}}")
                        .statusCode());
        assertHas(berth(0, "functions describe kept"), "V={{berth-secret:kept}}, W=***");
        assertHas(berth(1, "secrets delete kept"), "is used by kept");
        assertEquals(MARK, call("kept"));
        berth(0, "secrets delete kept --force");
        assertHas(call("kept"), "the secret kept does not exist");
    }

    @Test
    void shouldDeployATemplateOnceItsSecretExists() throws IOException {
        final Path project = Files.createDirectories(home.resolve("project"));
        Files.copy(python, project.resolve("app.py"));
        Files.writeString(
                project.resolve("template.yaml"),
                """
                Transform: AWS::Serverless-2016-10-31
                Resources:
                  Orders:
                    Type: AWS::Serverless::Function
                    Properties:
                      FunctionName: orders
                      Runtime: python3.12
                      Handler: app.handler
                      CodeUri: .
                      Environment: {Variables: {V: "db://{{resolve:secretsmanager:db:SecretString:password}}@host"}}
                """);
        assertHas(berth(1, "deploy", project), "berth secrets set db");
        set("db", "{\"password\": \"" + MARK + "\"}");
        berth(0, "deploy", project);
        assertHas(
                berth(1, "secrets set db --from-file", file(MARK)),
                "function orders needs a JSON object");
        assertEquals("db://" + MARK + "@host", call("orders"));
        assertHas(berth(0, "deploy", project), "Nothing changed");
    }

    @Test
    void shouldDecryptOnlyForASandboxThatTheNodeKnowsOfTheWorker() {
        assertHas(refusalOf("operator"), "only a worker's key");
        assertHas(refusalOf("worker-0"), "knows no such sandbox");
    }

    private static String refusalOf(final String key) {
        final SecretClient client =
                new SecretClient(
                        new AnyNode(
                                local.ingress(),
                                () ->
                                        Identity.load(
                                                local.directory()
                                                        .resolve("keys/" + key + ".key"))));
        return assertThrows(
                        IOException.class,
                        () ->
                                client.open(
                                        new SecretSource.Open(
                                                1, 0, Map.of("V", "{{berth-secret:db}}"))))
                .getMessage();
    }

    @Test
    void shouldUseAnEncryptedLoginOnlyWhileTheMasterKeyIsThere() throws IOException {
        final List<String> logins = new CopyOnWriteArrayList<>();
        final HttpServer sqs =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        sqs.createContext(
                "/",
                exchange -> {
                    logins.add(exchange.getRequestHeaders().getFirst("Authorization"));
                    exchange.sendResponseHeaders(503, -1);
                    exchange.close();
                });
        sqs.start();
        try {
            cluster.await("feature level 4", () -> cluster.store().sources().level("default") >= 4);
            berth(
                    0,
                    "brokers add jobs --sqs http://127.0.0.1:"
                            + sqs.getAddress().getPort()
                            + " --secrets",
                    file("aws_access_key_id=" + MARK + "\naws_secret_access_key=" + MARK));
            final Path key = LocalMasterKey.find(local).orElseThrow();
            final Path moved = Files.move(key, home.resolve("moved.key"));
            final Sources sources = new Sources(cluster, home);
            sources.create("reader");
            final String mapping =
                    sources.map(
                            "{'FunctionName':'reader','EventSourceArn':'arn:aws:sqs:us-east-1:000000000000:jobs'}");
            sources.awaitState(mapping, "The login of broker jobs cannot be decrypted");
            assertEquals(List.of(), logins);
            Files.move(moved, key);
            cluster.await("a request of the poller", () -> !logins.isEmpty());
            assertHas(logins.get(0), "Credential=" + MARK);
            cluster.send("DELETE", mapping, "");
        } finally {
            sqs.stop(0);
        }
    }

    /** Runs last, so that it also searches for the values of the other tests. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldKeepValuesOutOfFilesAndTheKeyOutOfBackups() throws IOException {
        set("last", MARK);
        berth(0, "functions create last --secret V=last --env W=unmarked-value --code", python);
        assertEquals(MARK, call("last"));
        assertEquals(
                List.of(),
                ProcessHandle.current()
                        .descendants()
                        .map(one -> one.info().toString())
                        .filter(line -> line.contains(MARK))
                        .toList());
        final Path key = LocalMasterKey.find(local).orElseThrow();
        for (final String part : List.of("", "cluster", "code")) {
            Files.copy(key, NodeFiles.data(local.node(0)).resolve(part).resolve("copy"));
        }
        final Path backups = home.resolve("backups");
        assertHas(
                berth(0, "cluster backup --to", backups.resolve("running")),
                "does not contain the master key (" + key);
        assertEquals(List.of(), filesWith(MARK, local.directory()));
        local.stop();
        berth(0, "cluster backup --to", backups.resolve("stopped"));
        assertNotEquals(List.of(), filesWith("unmarked-value", backups));
        assertEquals(List.of(), filesWith(MARK, backups));
        assertEquals(List.of(), filesWith("BERTH DATA KEY", backups));

        final String restore = "cluster restore --no-start --replace-events --from";
        assertFalse(berth(0, restore, backups.resolve("running")).contains("master key"));
        final byte[] masterKey = Files.readAllBytes(key);
        Files.delete(key);
        assertHas(berth(0, restore, backups.resolve("running")), key + " does not exist");
        LocalMasterKey.ensure(local);
        assertHas(berth(0, restore, backups.resolve("running")), key + " is another key");

        // A new cluster has the master key, but other keys for its workers and front ends.
        Files.write(key, masterKey);
        for (final String name : List.of("worker-0.key", "front-end.key")) {
            Files.delete(local.directory().resolve("keys").resolve(name));
        }
        berth(
                0,
                "cluster restore --settle 0ms --replace-events --from",
                backups.resolve("running"));
        local.frontEnds().awaitReady();
        assertEquals(MARK, call("last"));
    }
}
