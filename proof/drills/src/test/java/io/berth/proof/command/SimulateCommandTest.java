package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.proof.trace.AzureTraceReader;
import io.berth.proof.trace.CpuMix;
import io.berth.testing.Output;
import io.berth.testing.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("concurrent")
class SimulateCommandTest {
    private static final List<String> KEYS =
            List.of(
                    "policy",
                    "keepAlive",
                    "invocations",
                    "warmRate",
                    "coldStarts",
                    "waitedMs",
                    "rejectedByReason",
                    "idleGbHours",
                    "workerUse",
                    "wallSeconds",
                    "sandboxesStarted",
                    "bookedRate",
                    "slowdown",
                    "runSlowdown",
                    "slowdownByClient",
                    "callsPerSecond",
                    "cpuUse",
                    "cpuUseByWorker");

    @TempDir private Path directory;

    private Path sample;

    @BeforeEach
    void copySample() throws IOException {
        sample = Files.createDirectory(directory.resolve("sample"));
        for (final String file :
                List.of("invocations.csv.gz", "durations.csv.gz", "memory.csv.gz")) {
            try (InputStream stream =
                    AzureTraceReader.class.getResourceAsStream(AzureTraceReader.BUNDLED + file)) {
                Files.copy(stream, sample.resolve(file));
            }
        }
    }

    @Test
    void shouldSimulateACutOfTheSample() throws IOException {
        final Path json = directory.resolve("day.json");
        final Path plot = directory.resolve("day.png");

        final String text = run("--minutes 20 --json", json, "--plot", plot).ok();

        final JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertEquals(KEYS, names(report));
        assertEquals(List.of("p50", "p99", "max"), names(report.get("waitedMs")));
        assertEquals("hybrid", report.get("policy").asText());
        assertEquals("fixed", report.get("keepAlive").asText());
        assertTrue(report.get("invocations").asLong() > 10_000);
        assertTrue(report.get("coldStarts").asLong() > 0);
        assertTrue(report.get("rejectedByReason").isObject());
        assertTrue(Files.size(plot) > 10_000);

        assertHas(
                text,
                "arrivals are random (Poisson)",
                "80 workers of 32768 MB in 3 zones",
                "machine: ");
    }

    @Test
    void shouldCompareInTheOrderOfTheList() throws IOException {
        final Path json = directory.resolve("day.json");

        run("--minutes 5 --compare pack,lru,hash/greedy-dual --json", json).exits(0);

        final JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertTrue(report.isArray());
        final List<String> pairs = new ArrayList<>();
        for (final JsonNode run : report) {
            assertEquals(KEYS, names(run));
            pairs.add(run.get("policy").asText() + '/' + run.get("keepAlive").asText());
        }
        assertEquals(List.of("pack/fixed", "hybrid/lru", "hash/greedy-dual"), pairs);
    }

    @Test
    void shouldWriteAnArrayForAListOfOne() throws IOException {
        final Path json = directory.resolve("day.json");

        run("--minutes 1 --compare lru --json", json).exits(0);

        assertEquals(1, new ObjectMapper().readTree(json.toFile()).size());
        assertTrue(new ObjectMapper().readTree(json.toFile()).isArray());
    }

    @Test
    void shouldSayInOneLineWhatIsWrong() throws IOException {
        assertLine(
                "--policy 'best' is none of hybrid, least-loaded, random, pack, hash, previous, per-call, least-connections",
                "--policy best");
        assertLine(
                "--keep-alive 'ever' is none of fixed, histogram, greedy-dual, lru",
                "--keep-alive ever");
        assertLine("--compare names hybrid/fixed twice ('fixed')", "--compare hybrid,fixed");
        assertLine("--workers is 1 to 10000", "--workers 0");
        assertLine("--memory-mb is 1 to 16777216", "--memory-mb 0");
        assertLine("--zones is 1 to 64", "--zones 65");
        assertLine("--minutes is 1 to 1440", "--minutes 1441");
        assertLine("--scale is 0.001 to 1000", "--scale 0");
        assertLine("--day is 1 to 14, or 0", "--day 15");
        assertLine("--plot p.gif must end in .png or .svg", "--plot p.gif");
        Files.writeString(
                sample.resolve("memory.csv.gz"),
                "HashApp,HashOwner,AverageAllocatedMb\na,b,much\n");
        assertLine(
                sample.resolve("memory.csv.gz")
                        + ": row 2: column AverageAllocatedMb: 'much' is not a number; omit units and thousands separators",
                "");
        Files.delete(sample.resolve("memory.csv.gz"));
        assertLine(
                sample
                        + ": found no file with memory in the name and the extension .csv or .csv.gz; expected exactly one",
                "");
    }

    @Test
    void shouldRefuseBadCpusAndCallers() {
        assertLine("--cores is a list of numbers from 1 to 4096", "--cores 4,0");
        assertLine("--cpu-use is 1 to 200", "--cpu-use 0");
        assertLine("give only one of --scale and --cpu-use", "--cpu-use 60 --scale 2");
        assertLine(
                "--cpu-use 200 would scale the invocations beyond 0.001 to 1000; change --workers or --cores",
                "--cpu-use 200 --cores 4096 --workers 10000");
        assertLine(
                "--crowded-workers is at most the number of workers, here 80",
                "--crowded-workers 81");
        assertLine(
                "--slow-workers is at most the number of workers, here 2",
                "--slow-workers 3 --workers 2");
        assertLine("--slow-workers is at least 0", "--slow-workers=-1");
        assertLine("--crowded-by is 1 to 95", "--crowded-by 100");
        assertLine("--slow-speed is 5 to 99", "--slow-speed 0");
        assertLine("--start-cpu is at most as long as --start-up", "--start-cpu 2s");
        assertLine(
                "--warm-up is shorter than the simulated time, here 1m",
                "--minutes 1 --warm-up 1m");
        assertLine("--clients is 0 to 64", "--clients 65");
        assertLine("--standing-bookings needs --clients", "--standing-bookings");
        assertLine("--callers is 0 to 50000", "--callers 50001");
        assertLine("give only one of TRACE_DIR and --hot-functions", "--hot-functions 5");
    }

    @Test
    void shouldCompareHotFunctionsAtTheCpuUseThatWasAskedFor() throws IOException {
        final Path json = directory.resolve("hot.json");
        final String command =
                "simulate --hot-functions 5 --workers 3 --cores 2,4 --slow-workers 1 --cpu-use 40 --clients 2"
                        + " --compare hybrid,previous,least-connections --json";

        final String text = BERTH.ok(command, json);

        final JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertEquals(
                List.of("hybrid", "previous", "least-connections"),
                report.findValuesAsText("policy"));
        for (final JsonNode run : report) {
            assertEquals(KEYS, names(run));
            assertEquals(List.of("calls", "p50", "p99"), names(run.get("slowdown")));
            assertEquals(2, run.get("slowdownByClient").size());
            assertEquals(3, run.get("cpuUseByWorker").size());
            assertEquals(0.4, run.get("cpuUse").asDouble(), 0.02);
        }

        assertHas(text, CpuMix.DESCRIPTION, "the trace needs 40 % of the CPUs");
    }

    private void assertLine(final String message, final String options) {
        assertLacks(run(options).failsWith(2, "berth: " + message).out(), "simulating");
    }

    private Output run(final String words, final Object... arguments) {
        return BERTH.run("simulate", sample, Program.line(words, arguments));
    }

    private static List<String> names(final JsonNode object) {
        final List<String> names = new ArrayList<>();
        object.fieldNames().forEachRemaining(names::add);
        return names;
    }
}
