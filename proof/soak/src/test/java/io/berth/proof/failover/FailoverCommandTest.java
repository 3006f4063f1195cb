package io.berth.proof.failover;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverCommandTest {
    @ParameterizedTest
    @CsvSource({
        "--kills=-1,--kills is 0 to 10000",
        "--rounds=many,--rounds",
        "--kills=0,leaves nothing to do",
        "--by=magic,'--by is signal, step-down or restart'",
        "--rate=0,--rate is 1 to 50000",
        "--signal=HUP,'--signal must be KILL, TERM or STOP, not HUP'",
        "--target=worker,'--target is leader, follower or any, not worker'",
        "--profile=slow,'--profile is default or fast, not slow'",
        "--threads=many,'--threads is dev or low-latency, not many'",
        "--stall=1ms,--stall is 100ms to 5m",
        "--snapshot-every=-1,--snapshot-every is 0 to 10000",
        "--soak=25h,longer than 24h",
        "--plot=x.pdf,must end in .png or .svg",
        "--json=/no/such/directory/f.json,cannot write"
    })
    void shouldRefuseAWrongOptionInOneLine(final String option, final String expected) {
        final List<String> lines =
                BERTH.run("failover", option)
                        .exits(2)
                        .err()
                        .lines()
                        .filter(line -> !line.startsWith("Try "))
                        .toList();

        assertEquals(1, lines.size(), lines::toString);
        assertTrue(lines.get(0).contains(expected), lines::toString);
    }
}
