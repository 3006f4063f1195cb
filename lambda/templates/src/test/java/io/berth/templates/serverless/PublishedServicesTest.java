package io.berth.templates.serverless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.templates.Application;
import io.berth.templates.Plans;
import io.berth.templates.project.Templates;
import io.berth.testing.ReferenceData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads published Serverless files, which are not in the repository. */
class PublishedServicesTest {
    @Test
    void shouldDeployOrListEveryFunctionAndEvent() throws IOException {
        final Path directory = ReferenceData.TEMPLATES.require().resolve("serverless");
        final List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.filter(one -> one.toString().endsWith(".yaml")).toList();
        }
        assertFalse(files.isEmpty());
        final List<Position> silent = new ArrayList<>();
        for (final Path file : files) {
            final Application plan = Templates.read(file, Plans.inputs(null));
            Documents.load(file)
                    .get("functions")
                    .entries()
                    .values()
                    .forEach(function -> check(plan, function, silent));
        }
        assertEquals(List.of(), silent);
    }

    private static void check(
            final Application plan, final Node function, final List<Position> silent) {
        final String name =
                plan.functions().stream()
                        .filter(one -> one.position().equals(function.position()))
                        .map(one -> one.name())
                        .findFirst()
                        .orElse(null);
        if (name == null && !isListed(plan, function)) {
            silent.add(function.position());
        }
        final long events =
                function.get("events").items().stream()
                        .filter(event -> !isListed(plan, event))
                        .count();
        final long deployed =
                plan.sites().stream()
                                .flatMap(site -> site.routes().stream())
                                .filter(route -> route.function().equals(name))
                                .count()
                        + plan.schedules().stream()
                                .filter(one -> one.target().function().equals(name))
                                .count()
                        + plan.mappings().stream()
                                .filter(one -> one.target().function().equals(name))
                                .count();
        if (deployed < events) {
            silent.add(function.get("events").position());
        }
    }

    private static boolean isListed(final Application plan, final Node node) {
        return plan.omissions().stream()
                .anyMatch(one -> one.matters() && one.position().equals(node.position()));
    }
}
