package io.berth.ops.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The compilers that the processes of a local cluster get. */
class CompilerOptionsTest {
    private static final String FIRST_ONLY = "-XX:TieredStopAtLevel=1";
    private static final String LESS_INLINING = "-XX:MaxInlineLevel=9";

    private final LocalClusterContext context = new LocalClusterContext().nodes(3).workers(3);

    @Test
    void shouldKeepOnlyTheNodesFromTheOptimisingCompilerOnASmallMachine() {
        context.fitJvmsTo(2);

        assertTrue(context.nodeJvmOptions().contains(FIRST_ONLY));
        for (final List<String> options :
                List.of(context.workerJvmOptions(), context.frontEndJvmOptions())) {
            assertFalse(options.contains(FIRST_ONLY));
            assertTrue(options.contains(LESS_INLINING));
        }
    }

    @Test
    void shouldAddNothingWhereTheCallerHasChosenTheCompilers() {
        final List<String> chosen =
                context.workerJvmOption("-XX:TieredStopAtLevel=4").workerJvmOptions();

        context.fitJvmsTo(2);

        assertEquals(chosen, context.workerJvmOptions());
    }

    @Test
    void shouldAddNothingWhereEachProcessHasACpu() {
        context.fitJvmsTo(6);

        assertFalse(context.nodeJvmOptions().contains(FIRST_ONLY));
        assertFalse(context.workerJvmOptions().contains(LESS_INLINING));
    }

    @Test
    void shouldGiveServicesTheOptionsOfALocalCluster() throws IOException {
        final List<String> before = context.frontEndJvmOptions();
        final List<String> added = new ArrayList<>(context.fitJvmsTo(2).frontEndJvmOptions());
        added.removeAll(before);

        final Path bin = Path.of("src/main/dist/bin");
        final String scripts =
                Files.readString(bin.resolve("berth-service"))
                        + Files.readString(bin.resolve("find-java.bash"));
        assertEquals(
                Set.copyOf(added),
                Pattern.compile("-XX:(MaxInline|Freq|Inline|Loop|Tier\\d)[\\w=]+")
                        .matcher(scripts)
                        .results()
                        .map(MatchResult::group)
                        .collect(Collectors.toSet()));
    }

    @Test
    void shouldNotCompileTheEventStoreEarly() {
        final String early = "-XX:Tier3InvocationThreshold=60";
        context.fitJvmsTo(2);

        assertTrue(context.workerJvmOptions().contains(early));
        assertFalse(context.eventJvmOptions().contains(early));
        assertTrue(context.eventJvmOptions().contains(LESS_INLINING));
    }
}
