package io.berth.ops.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.storage.Sha256;
import io.berth.templates.FunctionSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Compares Berth's builds with recordings of aws-lambda-builders and of the Serverless Framework's
 * plugins. {@code -Dberth.projects=sam-npm-0.} selects projects by name.
 */
@Tag("long")
class RecordedBuildsTest {
    @RegisterExtension static final SampleRuns RUNS = new SampleRuns();

    private static final int MIN_PROJECTS = 150;

    /** A recording has the text of files up to this length, and else the start of a digest. */
    private static final int MAX_TEXT = 80;

    private static final int DIGEST_DIGITS = 12;

    @TestFactory
    List<DynamicTest> shouldDeployWhatTheRealBuilderMakes() throws IOException {
        final List<SampleProject> projects = SampleProject.all();
        assertTrue(projects.size() >= MIN_PROJECTS);
        return projects.stream()
                .filter(
                        project ->
                                project.name().matches(System.getProperty("berth.projects", ".*")))
                .map(project -> RUNS.start(project.name(), () -> compare(project)))
                .toList();
    }

    private static void compare(final SampleProject project) throws IOException {
        final Checkout checkout = RUNS.checkOut(project, project.files());
        final Checkout.Deployment deployment = checkout.deploy();
        final String context = project + "\n" + deployment.output();
        assertEquals(List.of(), deployment.problems(), context);
        assertEquals(project.result().keySet(), deployment.functions().keySet(), context);

        final List<String> unexplained = new ArrayList<>();
        final Set<BuildDifference> explained = new TreeSet<>();
        for (final FunctionSpec function : deployment.application().functions()) {
            final Map<String, String> theirs = project.result().get(function.name());
            final Map<String, String> ours = resultOf(checkout, deployment, function);
            final Set<String> names = new TreeSet<>(theirs.keySet());
            names.addAll(ours.keySet());
            names.removeIf(
                    name -> ours.containsKey(name) && ours.get(name).equals(theirs.get(name)));
            for (final String name : names) {
                final BuildDifference.Entry entry =
                        new BuildDifference.Entry(project, name, theirs, ours, deployment.output());
                final Optional<BuildDifference> rule = BuildDifference.of(entry);
                rule.ifPresent(explained::add);
                if (rule.isEmpty()) {
                    unexplained.add(function.name() + ' ' + entry);
                }
            }
        }
        System.out.println(project.name() + " has the known differences " + explained);
        assertTrue(unexplained.isEmpty(), () -> context + String.join("\n", unexplained));
    }

    private static Map<String, String> resultOf(
            final Checkout checkout,
            final Checkout.Deployment deployment,
            final FunctionSpec function)
            throws IOException {
        final Map<String, String> result = new TreeMap<>();
        final String prefix = function.name() + '/';
        for (final Map.Entry<String, String> file : deployment.files().entrySet()) {
            if (file.getKey().startsWith(prefix)) {
                result.put(file.getKey().substring(prefix.length()), summaryOf(file.getValue()));
            }
        }
        if (function.runtime().startsWith("nodejs")) {
            result.put(
                    BuildDifference.ANSWER,
                    checkout.call(function, deployment.functions().get(function.name())));
        }
        return result;
    }

    private static String summaryOf(final String content) {
        return content.length() <= MAX_TEXT && content.matches("[\\n -~]*")
                ? content
                : "sha256:"
                        + Sha256.of(content.getBytes(StandardCharsets.ISO_8859_1))
                                .substring(0, DIGEST_DIGITS);
    }
}
