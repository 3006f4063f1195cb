package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.code.FileTrees;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Layer;
import io.berth.manifest.SandboxOptions;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Node function behaves the same with its cache, without it, and with a damaged one. */
@Tag("long")
@Tag("concurrent")
class NodeCacheTest extends RealProcesses {
    private static final int PARTS = 40;
    private static final int MEMORY_MB = 512;

    /** Reports the work that Node's loader did for the parts, and what the function can observe. */
    private static final String HANDLER =
            """
            const Module = require("module");
            process.on("warning", (warning) => (exports.warning = warning.message));
            const compile = Module.prototype._compile;
            Module.prototype._compile = function (source, ...more) {
              return compile.call(this, source.replace("'before'", "'after!'"), ...more);
            };
            process.setSourceMapsEnabled(true);
            const parts = require("./parts");
            const seen = [require("./patched"), require("shared"), require("./mapped")];
            exports.handler = async () => {
              const searches = Object.values(Module._pathCache).filter((f) => /part\\d/.test(f));
              const isCompiled = parts.every((part) => part.stack.includes("compiled.cjs"));
              const hasCode = searches.length === 0 && parseInt(process.versions.node) >= 22;
              const imported = await parts[0].load();
              await new Promise(setImmediate);
              return [
                searches.length,
                hasCode && !isCompiled ? "compiled again" : "ok",
                ...seen,
                imported.default,
                parts[1].place(),
                parts[1].isOwn,
                exports.warning ?? process.env._BERTH_COMPILED ?? "quiet",
              ].join(" ");
            };
            """;

    private static final String PART =
            """
            exports.place = () => /\\w+\\.js:\\d+:\\d+/.exec(new Error().stack)[0];
            exports.load = () => import("./late.mjs");
            exports.stack = new Error().stack.split("\\n")[2];
            exports.isOwn = this === exports && __filename === module.filename
              && __dirname === module.path && require.resolve("./late.mjs").startsWith(__dirname);
            """;

    /** The map leads from the whole first line to line 7 of original.ts. */
    private static final String MAPPED =
            """
            module.exports = /\\w+\\.[jt]s:\\d+/.exec(new Error().stack)[0];
            //# sourceMappingURL=mapped.js.map
            """;

    private static final String SEEN =
            " ok after! layer original.ts:7 late part1.js:1:46 true quiet";

    @Test
    void shouldSkipSearchesAndChangeNothingElse() throws IOException {
        // This skips the test on a host without Node.
        start(FunctionRuntime.NODE, "f.h", "f.js", "exports.h = () => 1").started().close();
        final Layer layer =
                layer(
                        Map.of(
                                "nodejs/node_modules/shared/index.js",
                                "module.exports = 'layer'".getBytes(UTF_8)));
        final byte[] zip = zip(files());
        final String plain = deploy(zip, layer, Map.of());
        final String withAgent = deploy(zip, layer, Map.of("NODE_OPTIONS", "-r ./agent.js"));

        processes.expect(plain, MEMORY_MB);
        assertEquals(PARTS + SEEN, call(withAgent));
        driver.await(() -> !assertDoesNotThrow(this::caches).isEmpty());
        driver.await(() -> call(plain).startsWith("0"));
        awaitSpare();
        final long inSpares = processes.spareCounts().startsWithSpare();
        assertEquals(0 + SEEN, call(plain));
        assertEquals(inSpares + 1, processes.spareCounts().startsWithSpare());
        assertEquals(PARTS + SEEN, call(withAgent));

        final Path cache = caches().get(0);
        final byte[] whole = Files.readAllBytes(cache);
        Files.write(cache, damaged(whole));
        assertEquals(1 + SEEN, call(plain));
        Files.write(cache, Arrays.copyOf(whole, 100));
        assertEquals(PARTS + SEEN, call(plain));
    }

    /** Misspells one file that a search has found, and changes all compiled code. */
    private static byte[] damaged(final byte[] cache) {
        final byte[] bytes =
                new String(cache, ISO_8859_1)
                        .replaceFirst("part7\\.js", "part7.jz")
                        .getBytes(ISO_8859_1);
        for (int i = Integer.BYTES + ByteBuffer.wrap(bytes).getInt(); i < bytes.length; i += 97) {
            bytes[i]++;
        }
        return bytes;
    }

    private String deploy(
            final byte[] zip, final Layer layer, final Map<String, String> environment)
            throws IOException {
        final SandboxOptions options = SandboxOptions.DEFAULTS.with(o -> o.layers = List.of(layer));
        return deploy(FunctionRuntime.NODE, "app.handler", zip, environment, options);
    }

    private String call(final String code) {
        try (Box box = driver.start(SandboxKind.PROCESS, code, 1)) {
            return box.started().call("").word();
        }
    }

    private List<Path> caches() throws IOException {
        final List<Path> found = new ArrayList<>();
        for (final Path tree :
                FileTrees.list(settings.makeDirectory().resolve(SandboxDirectory.CODE))) {
            if (Files.isDirectory(tree)) {
                found.addAll(FileTrees.list(tree));
            }
        }
        found.removeIf(file -> !file.getFileName().toString().startsWith(".berth-node-"));
        return found;
    }

    private static Map<String, byte[]> files() {
        final Map<String, String> sources = new HashMap<>();
        final StringBuilder parts = new StringBuilder("module.exports = [");
        for (int i = 0; i < PARTS; i++) {
            parts.append("require('./lib/part").append(i).append("'),");
            sources.put("lib/part" + i + ".js", PART);
        }
        sources.put("app.js", HANDLER);
        sources.put("agent.js", "");
        sources.put("parts.js", parts + "]; () => require('./fatal') + require('./broken')");
        sources.put("fatal.js", "process.exit(1)");
        sources.put("broken.js", "(");
        sources.put("patched.js", "module.exports = 'before'");
        sources.put("mapped.js", MAPPED);
        sources.put(
                "mapped.js.map",
                "{\"version\":3,\"sources\":[\"original.ts\"],\"names\":[],\"mappings\":\"AAMA\"}");
        sources.put("lib/late.mjs", "export default 'late'");
        final Map<String, byte[]> files = new HashMap<>();
        sources.forEach((name, source) -> files.put(name, source.getBytes(UTF_8)));
        final byte[] ballast = new byte[32 << 10];
        new Random(1).nextBytes(ballast);
        files.put("ballast", ballast);
        return files;
    }
}
