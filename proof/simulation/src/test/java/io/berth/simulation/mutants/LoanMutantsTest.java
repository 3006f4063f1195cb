package io.berth.simulation.mutants;

import io.berth.simulation.LoanSimulation;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each check of the simulation of loans catches a mistake that is planted in the code. */
@Tag("long")
class LoanMutantsTest {
    private static final int SEEDS = 64;
    private static final Path HEART = Path.of("cluster-node/src/main/java/io/berth/placement");
    private static final Path CLIENT = Path.of("client/src/main/java/io/berth/client");
    private static final MutantCompiler COMPILER = new MutantCompiler();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            more requests than slots | Loans | leaseNs() + timeoutNs(borrower); | 0;
            more requests than slots | loans/LentServer | return held() - busy; | return held();
            every borrower to end | Borrowers | : borrowers.get(borrower, BorrowerTable.EXPIRES_AT_NS); | : Long.MAX_VALUE / 2;
            beyond its deadline | loans/Borrower | refuseLate(nowNs, session.obstacle()); | ;
            waits in vain | ServerSlots | yieldUnusedSeat(seated); } return best; | } return NONE;
            more requests than its limit | PoolQueue | : teams.room(teamOf(borrower)); | : Integer.MAX_VALUE;
            a model that it lacks | state/ServerTable | return models.isEmpty(); | return true;
            """)
    void shouldBeCaughtByItsCheck(
            final String check, final String file, final String original, final String replacement)
            throws Exception {
        final Path source = (file.startsWith("loans/") ? CLIENT : HEART).resolve(file + ".java");
        new Mutant(file, "76", source, original, replacement, check, null)
                .requireCaught(COMPILER, LoanSimulation.class, SEEDS);
    }
}
