package io.berth.simulation.mutants;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Runs with the fast tests, and so tells at once which mutants a change has outdated. */
class MutantTextsTest {
    @Test
    void shouldFindTheTextOfEachMistakeOnce() {
        final Path root = Path.of(System.getProperty("basedir", "."), "../..");
        assertAll(
                Mutants.all().stream()
                        .map(
                                mutant ->
                                        () ->
                                                MutantCompiler.mutate(
                                                        mutant,
                                                        Files.readString(
                                                                root.resolve(mutant.file())))));
    }
}
