package io.berth.simulation.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.simulation.events.EventSimulation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each check of the event store's simulation catches a mistake that is planted in the code. */
@Tag("long")
class EventMutantsTest {
    private static final int SEEDS = 40;
    private static final Path SOURCES = Path.of("lambda/event-store/src/main/java/io/berth/events");
    private static final MutantCompiler COMPILER = new MutantCompiler();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            1 | state/Retention | case FAILED -> FAILED_MS; | case FAILED -> 0;
            2 | state/EventTable | before.bytes() | 0
            3 | state/Intake | isSame ? Outcome.DUPLICATE | isSame ? Outcome.OK
            4 | state/Lifecycle | .maxRetries() | .maxRetries() + 1
            5 | state/Intake | rows.nowMs + delayMs | rows.nowMs
            5 | dispatch/Dispatcher | onPermit(call, outcome)); | {}); onPermit(call, Outcome.OK);
            6 | state/Lifecycle | config.onFailure() | ""
            6 | state/Lifecycle | event.state() == EventState.RUNNING | true
            7 | state/EventTable | !keepsPayload | false
            8 | state/Rows | header.limits() | StoreLimits.DEFAULT
            9 | dispatch/Dispatcher | tenant.lastTurn = ++turn; | ++turn;
            shares | dispatch/Dispatcher | header.limits().sharePercent() | 100
            schedules | state/ScheduleTable | old.missed() + fire.missed() | old.missed()
            progress | dispatch/Dispatcher | !hasResumed | false
            """)
    void shouldBeCaughtByItsCheck(
            final String rule, final String file, final String original, final String replacement)
            throws Exception {
        final Mutant mutant =
                new Mutant(
                        file,
                        rule,
                        SOURCES.resolve(file + ".java"),
                        original,
                        replacement,
                        "[" + rule + "] at ",
                        null);
        final Method run =
                new MutantClassLoader(COMPILER.compile(mutant), getClass().getClassLoader())
                        .loadClass(EventSimulation.class.getName())
                        .getMethod("run", long.class);
        String finding = "nothing";
        for (long seed = 1; seed <= SEEDS && !finding.contains(mutant.caughtBy()); seed++) {
            try {
                run.invoke(null, seed);
            } catch (final InvocationTargetException failure) {
                finding = failure.getCause().toString();
            }
        }
        assertTrue(finding.contains(mutant.caughtBy()), mutant + " led to " + finding);
    }
}
