package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchCommandTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--only=ehco          | --only: cannot measure 'ehco'; choose from udp, echo, decision, invoke, booked",
                "--only=              | --only: cannot measure ''; choose from udp",
                "--rounds=19          | --rounds must be at least 20 (5 with --quick), not 19",
                "--quick --rounds=4   | --rounds must be at least 5, not 4",
                "--rounds=1001        | rounds must be 5 to 1000, not 1001",
                "--turn=10ms          | the length of a turn in ms must be 20 to 60000, not 10",
                "--warm-up=11m        | the warm-up in ms must be 0 to 600000, not 660000",
                "--window=63          | the window must be 64 to 256, not 63",
                "--window=257         | the window must be 64 to 256, not 257",
                "--sync=2             | --sync must be 0 or 1, not 2",
                "--profile=fast       | --profile must be dev or low-latency, not fast",
                "--plot=latency.pdf   | --plot latency.pdf must end in .png or .svg",
                "--json=/no/such/dir  | cannot write /no/such/dir: its directory is missing",
            })
    void shouldTellInOneLineWhatIsWrong(final String options, final String line) {
        final String err = BERTH.run("bench " + options).failsInOneLine(2).err();
        assertTrue(err.startsWith("berth: " + line), err);
    }

    @Test
    void shouldKeepItsSubcommands() {
        BERTH.ok("bench heart --help");
        BERTH.ok("bench snapshot --help");
        BERTH.run("bench hart").exits(2);
    }
}
