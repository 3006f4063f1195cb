package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static io.berth.worker.sandbox.HostDriver.TAIL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.manifest.FunctionRuntime;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CallAttributes;
import io.berth.wire.PayloadLimits;
import io.berth.worker.sandbox.HostDriver;
import io.berth.worker.sandbox.HostDriver.Box;
import io.berth.worker.sandbox.HostDriver.Call;
import io.berth.worker.sandbox.StartProblem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each runtime with its real interpreter, in a real sandbox. */
@Tag("long")
class RuntimesTest extends RealProcesses {
    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE", "JAVA", "ISOLATED"})
    void shouldAnswerFailAndEndAsLambdaDoes(final Probe probe) throws IOException {
        try (Box box = start(probe, 1)) {
            final String tail = box.call(0, "print", TAIL).tail();
            assertTrue(
                    tail.matches(
                            "(?s).*START RequestId: the-id Version: 7\n[^\n]*grüße\nEND RequestId: the-id\n"
                                    + "REPORT RequestId: the-id\tDuration: [0-9.]+ ms\tBilled Duration: \\d+ ms\tMemory Size: 512 MB\tMax Memory Used: \\d+ MB\tInit Duration: [0-9.]+ ms\t\n"),
                    tail);
            assertEquals("ü \uD83D\uDE00", box.call("ü \uD83D\uDE00").word());
            assertEquals(probe == Probe.ISOLATED ? "" : "{}", box.send("").text());

            final Call seen =
                    box.call(
                            0,
                            "context",
                            TAIL.withInvokedArn("arn:x")
                                    .withClientContext("{\"custom\":\r\n{\"city\":\"Köln\"}}"));
            if (probe == Probe.ISOLATED) {
                assertEquals("probe:7 3 " + seen.token, seen.text());
            } else {
                assertEquals("the-id probe 7 arn:x Köln grün early", seen.word());
            }
            assertFalse(seen.tail().contains("Init") || seen.tail().contains("grüße"), seen.tail());

            final Call thrown = box.call(0, "throw", TAIL);
            assertTrue(
                    thrown.reason().matches("[\\w.]+(Error|Exception): as asked"), thrown.reason());
            assertHas(thrown.error(), "robe.");
            assertHas(thrown.tail(), "robe.");

            final String largest = "x".repeat(PayloadLimits.WHOLE - 2);
            assertTrue(largest.equals(box.call(largest).word()));
            assertEquals(
                    "Function.ResponseSizeTooLarge: Response payload size exceeded maximum allowed payload size (6291556 bytes).",
                    box.call("large").reason());

            assertEquals(
                    "Runtime.ExitError: RequestId: the-id Error: Runtime exited with error: exit status 3",
                    box.call(0, "exit", TAIL).reason());
            assertEquals("stopped", box.state);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE"})
    void shouldShowEachCallItsOwnTraceId(final Probe probe) throws IOException {
        try (Box box = start(probe, 1)) {
            final Set<String> made = new HashSet<>(Set.of(box.call("trace").word()));
            assertEquals("Root=1", box.call(0, "trace", TAIL.withTraceId("Root=1")).word());
            made.add(box.call("trace").word());
            assertEquals("retrace", box.call("retrace").word());
            made.add(box.call("trace").word());
            assertEquals(3, made.stream().filter(id -> id.startsWith("Root=1-")).count());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE", "JAVA", "ISOLATED", "IN_WORKER", "RUBY"})
    void shouldLetCallsFinishBesideOneThatIsToEnd(final Probe probe) throws IOException {
        try (Box box = start(probe, 3)) {
            final Call hanging = box.call("hang");
            final Call first = box.call(1, "meet", TAIL);
            assertHas(box.call(2, "throw", TAIL.withRequestId("other")).error(), "as asked");
            hanging.interrupt();
            assertEquals("meet", box.call(2, "meet", TAIL).word());
            assertEquals("meet", first.word());
            hanging.error();
            assertEquals(probe == Probe.IN_WORKER ? "started" : "stopped", box.state);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE_STREAMING", "ISOLATED", "IN_WORKER"})
    void shouldHoldBackAStreamThatIsNotReadAndNothingElse(final Probe probe) throws IOException {
        try (Box box = start(probe, 2)) {
            final Call stream = box.call("stream");
            driver.await(() -> stream.result.size() >= PayloadLimits.WINDOW);
            for (int i = 0; i < 100; i++) {
                assertEquals("\"beside\"", box.call(1, "beside", CallAttributes.NONE).text());
            }
            assertTrue(stream.result.size() <= 2 * PayloadLimits.WINDOW);
            assertEquals(20 << 20, stream.text().length());

            final Call broken = box.call("break");
            assertHas(broken.error(), "as asked");
            assertEquals(1 << 16, broken.result.size());

            final Call abandoned = box.call("stream");
            driver.await(() -> abandoned.result.size() >= PayloadLimits.WINDOW);
            abandoned.interrupt();
            driver.await(() -> abandoned.isOver);
            abandoned.error();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "GO_LIKE"})
    void shouldServeTenThousandCallsToClientsOfOthers(final Probe probe) throws IOException {
        try (Box box = start(probe, 1)) {
            for (int i = 0; i < 10_000; i++) {
                if (i % 1_000 == 0) {
                    assertHas(
                            box.call(probe == Probe.JAVA ? "throw" : "break").reason(),
                            ": as asked");
                }
                assertEquals("[" + i + "]", box.send("[" + i + "]").text());
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE"})
    void shouldServeAllSlotsBesideALongResultThatIsNotRead(final Probe probe) throws IOException {
        try (Box box = start(probe, 64)) {
            final String largest = "x".repeat(PayloadLimits.WHOLE - 2);
            final Call unread = box.call(largest);
            driver.await(() -> unread.result.size() >= PayloadLimits.WINDOW);
            final Random random = new Random(1);
            for (int burst = 0; burst < 20; burst++) {
                final Map<String, Call> calls = new HashMap<>();
                for (int slot = 1; slot < 64; slot++) {
                    final String word = slot + "€".repeat(random.nextInt(1 << random.nextInt(17)));
                    calls.put(word, box.call(slot, word, CallAttributes.NONE));
                }
                calls.forEach((word, call) -> assertTrue(word.equals(call.word())));
            }
            assertTrue(largest.equals(unread.word()));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE"})
    void shouldEndTheCallsBesideOneThatExits(final Probe probe) throws IOException {
        try (Box box = start(probe, 2)) {
            final Call hanging = box.call("hang");
            assertHas(box.call(1, "exit", TAIL).reason(), "exit status 3");
            assertHas(hanging.reason(), "exit status 3");
        }
    }

    @Test
    void shouldGiveTheTraceOfAHandlerInTheWorkerWithTheTail() throws IOException {
        try (Box box = start(Probe.IN_WORKER, 1)) {
            assertHas(
                    box.call(0, "throw", TAIL).tail(),
                    "as asked\n\tat " + JavaProbe.class.getName());
        }
    }

    @Test
    void shouldCloseAnIsolatedHandlerWhenTheWorkerHangsUp() throws Exception {
        try (ServerSocket api = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            final ProcessBuilder command = isolatedProbe();
            command.environment().put("AWS_LAMBDA_RUNTIME_API", "127.0.0.1:" + api.getLocalPort());
            final Process process = command.start();
            try {
                api.setSoTimeout(60_000);
                api.accept().close();
                assertTrue(process.waitFor(60, TimeUnit.SECONDS));
                assertHas(
                        new String(process.getInputStream().readAllBytes(), UTF_8),
                        "closed in order");
            } finally {
                process.destroyForcibly();
            }
        }
    }

    @Test
    void shouldKnowTheWaysOfPython() throws IOException {
        try (Box box = start(Probe.PYTHON, 1)) {
            assertHas(box.call(0, "log", TAIL).tail(), "Z\tthe-id\tnoted\n");
            assertEquals("[2, 0.5]", box.call("decimal").text());
            assertEquals("{\"a\": [1.5, null]}", box.send("\uFEFF {\"a\":[1.5,null]}\r\n").text());
            assertHas(box.call("object").reason(), "Runtime.MarshalError: ");
            assertHas(box.send("{} {").reason(), "Runtime.UnmarshalError: ");
        }
        try (Box box = start(Probe.PYTHON, 2)) {
            assertHas(box.call(0, "print", TAIL).tail(), "\nthe-id\tgrüße\n");
        }
    }

    @Test
    void shouldKnowTheWaysOfRuby() throws IOException {
        try (Box box = start(Probe.RUBY, 1)) {
            assertEquals("{\"ü\":[1.5,null]}", box.send("\uFEFF{\"ü\": [1.5, null]}\r\n").text());
            assertEquals("null", box.send("null").text());
            assertEquals("raw", box.call("io").text());
            assertEquals("Net::HTTP URI", box.call("loaded").word());
            assertEquals(
                    "the-id probe 7 arn:x Köln grün Root=1 true",
                    box.call(
                                    0,
                                    "context",
                                    TAIL.withInvokedArn("arn:x")
                                            .withTraceId("Root=1")
                                            .withClientContext("{\"custom\":{\"city\":\"Köln\"}}"))
                            .word()
                            .replaceFirst("(Root=1)\\S*", "$1"));
            assertHas(box.call(0, "log", TAIL).tail(), " INFO the-id -- : noted\n");

            final Call thrown = box.call("throw");
            assertEquals("Function<ArgumentError>: as asked", thrown.reason());
            assertTrue(
                    thrown.error().matches(".*\"stackTrace\":\\[\"[^\"]*probe.rb:[^\"]*\"]}"),
                    thrown.error());
            assertHas(box.send("{} {").reason(), "Runtime<JSON::ParserError>: ");
            assertHas(box.call("large").reason(), "Function.ResponseSizeTooLarge");

            assertHas(box.call("misspell").reason(), "Function<NameError>: ");
            box.awaitStopped();
        }
        try (Box box = start(Probe.RUBY, 2)) {
            assertHas(box.call(0, "trace", TAIL.withTraceId("Root=2")).word(), "Root=2");
        }
        final String source =
                "module A; class B; def self.h(event:, context:) event + 1 end end end";
        try (Box box = start(FunctionRuntime.RUBY, "lib/f.A::B.h", "lib/f.rb", source).started()) {
            assertEquals("2", box.send("1").text());
        }
    }

    @Test
    void shouldKnowTheWaysOfNode() throws IOException {
        try (Box box = start(Probe.NODE_CALLBACK, 1)) {
            assertHas(box.call(0, "print", TAIL).tail(), "\tthe-id\tINFO\tafterwards\nEND");
            assertEquals("null", box.call("silent").text());
            assertEquals("null", box.call("silent").text());
            assertEquals("string: as asked", box.call("throw").reason());
            assertEquals("hasty", box.call("hasty").word());
        }
        try (Box box = start(Probe.NODE, 1)) {
            assertEquals("[1]", box.send("\uFEFF[1]\r\n").text());
            assertHas(box.send("{} {").reason(), "Runtime.UnmarshalError: ");
            assertHas(box.call("unsettled").reason(), "Runtime.NodeJsExit: ");
            assertEquals(
                    "Runtime.UnhandledPromiseRejection: Error: unheard",
                    box.call("reject").reason());
            box.awaitStopped();
        }
        final byte[] module =
                "const n = await 2; export const a = { b: (e) => e * n };".getBytes(UTF_8);
        for (final String file : List.of("src/my.app.mjs", "src/my.app.js")) {
            try (Box box =
                    start(
                            FunctionRuntime.NODE,
                            "src/my.app.a.b",
                            Map.of(
                                    file,
                                    module,
                                    "package.json",
                                    "{\"type\":\"module\"}".getBytes(UTF_8)),
                            1)) {
                assertEquals("42", box.started().send("21").text());
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
        PYTHON   | f.h | f.py      | import absent         | ImportModuleError: Unable to import module 'f': No module named 'absent'
        PYTHON   | f.h | f.py      | def h(:               | (f.py, line 1)
        PYTHON   | f.h | f.py      | g = 1                 | HandlerNotFound: Handler 'h' missing on module 'f'
        PYTHON   | f   | f.py      | g = 1                 | expected module.function
        PYTHON   | f.h | f.py      | raise OSError('down') | OSError: down
        PYTHON   | f.h | f.py      | exit('no key')        | exit status 1; it printed: no key
        NODE     | f.h | f.js      | require('absent')     | ImportModuleError: Error: Cannot find module 'absent'
        NODE     | f.h | f.js      | let let               | (f.js:1)
        NODE     | f.h | f.js      | exports.g = 1         | HandlerNotFound: f.h is undefined
        NODE     | g.h | f.js      | exports.h = 1         | Cannot find module 'g'
        RUBY     | f.h | f.rb      | require 'absent'      | Init<LoadError>: cannot load such file -- absent
        RUBY     | f   | f.rb      | 1                     | expected FILE.METHOD
        GO       | m   | n         | text                  | the code has no file 'm'
        GO       | m   | m         | _LAMBDA_SERVER_PORT   | rebuild it with aws-lambda-go 1.18
        HANDLER  | a.B | f.txt     | text                  | ClassNotFoundException: a.B
        JAVA     | a.B | f.txt     | text                  | the code has no class a.B
        PROVIDED | f   | f.sh      | true                  | no file 'bootstrap'
        PROVIDED | f   | bootstrap | #!/bin/sh\\r\\ntrue   | save it with LF
        PROVIDED | f   | bootstrap | \uFEFF#!/bin/sh       | byte order mark
        PROVIDED | f   | bootstrap | #!/bin/sh\\ntrue      | exited without providing a reason
        PROVIDED | f   | bootstrap | #!/usr/bin/absent     | interpreter
        PROVIDED | f   | bootstrap | #!/bin/sh\\nabsent    | exit status 127; it printed:
        """)
    void shouldSayWhyAFunctionDoesNotStart(
            final FunctionRuntime runtime,
            final String handler,
            final String file,
            final String source,
            final String reason)
            throws IOException {
        final StartProblem problem =
                start(runtime, handler, file, source.translateEscapes()).problem();
        assertHas(problem.text(), reason);
        assertTrue(problem.isFinal());
    }

    @Test
    void shouldTryAgainWhereTheCodeCouldNotBeHad() {
        assertFalse(
                driver.start(SandboxKind.PROCESS, "shop/" + "0".repeat(64), 1).problem().isFinal());
    }

    @Test
    void shouldStopASandboxThatIsStillStarting() throws IOException {
        final String slow = "#!/bin/sh\necho warming up\nexec sleep 600";
        start(FunctionRuntime.PROVIDED, "", "bootstrap", slow).close();
        try (Box box = start(FunctionRuntime.PROVIDED, "", "bootstrap", slow)) {
            awaitLogged("warming up");
            assertEquals("starting", box.state);
        }
        driver.host.startProblems(slowOnABusyMachine -> true);
    }

    @Test
    void shouldTakeOutputThatIsLongerThanAPipe() throws IOException {
        try (Box box =
                start(
                        FunctionRuntime.PYTHON,
                        "f.h",
                        "f.py",
                        "print('loaded')\ndef h(n, c): print('x' * n, end='last')")) {
            assertHas(
                    box.started().send(0, "1", TAIL, HostDriver.LIMIT_NS).tail(), "loaded\nSTART");
            assertHas(box.send(0, "1000000", TAIL, HostDriver.LIMIT_NS).tail(), "xlast\nEND");
        }
    }

    @Test
    void shouldKeepEveryDigitOfADecimal() throws IOException {
        final String source = "from decimal import Decimal\ndef h(e, c): return [Decimal(e), e]";
        try (Box box = start(FunctionRuntime.PYTHON, "f.h", "f.py", source).started()) {
            for (final String number : List.of("12345678901234567.89", "1.10", "1E-400")) {
                assertEquals("[%1$s, \"%1$s\"]".formatted(number), box.call(number).text());
            }
        }
    }

    @Test
    void shouldLetNodeFillABufferAgainOnceItIsWritten() throws IOException {
        final String source =
                """
                exports.h = awslambda.streamifyResponse(async (event, stream) => {
                  const buffer = Buffer.alloc(4096);
                  setImmediate(console.log, "held back");
                  for (let i = 0; i < 5000; i++) {
                    await new Promise((done) => stream.write(buffer.fill(i % 100), done));
                  }
                  stream.end();
                });
                """;
        try (Box box = start(FunctionRuntime.NODE, "f.h", "f.js", source).started()) {
            final Call call = box.call("");
            awaitLogged("held back");
            final String result = call.text();
            for (int i = 0; i < 5_000; i++) {
                assertEquals(i % 100, result.charAt(i * 4_096));
            }
        }
    }
}
