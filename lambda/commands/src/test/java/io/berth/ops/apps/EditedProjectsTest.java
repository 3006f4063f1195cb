package io.berth.ops.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Edits deployed projects at random, and compares each further deployment with that of a fresh
 * clone. {@code -Dberth.seed} sets the first seed, and {@code -Dberth.seeds} their number.
 */
@Tag("long")
class EditedProjectsTest {
    @RegisterExtension static final SampleRuns RUNS = new SampleRuns();

    private static final long FIRST_SEED = Long.getLong("berth.seed", 1);
    private static final long SEEDS = Long.getLong("berth.seeds", 30);
    private static final int EDITS = 4;

    @TestFactory
    List<DynamicTest> shouldDeployTheSameAfterEditsAsFromAFreshClone() throws IOException {
        final List<SampleProject> projects = SampleProject.all();
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
                .mapToObj(seed -> RUNS.start("seed " + seed, () -> editAndDeploy(projects, seed)))
                .toList();
    }

    private static void editAndDeploy(final List<SampleProject> projects, final long seed)
            throws IOException {
        // The first numbers of Random are alike for consecutive seeds.
        final Random random = new Random(new SplittableRandom(seed).nextLong());
        final SampleProject project = projects.get(random.nextInt(projects.size()));
        final ProjectEdits edits = new ProjectEdits(project, random);
        final StringBuilder story = new StringBuilder("seed " + seed + ", " + project + '\n');
        final Checkout checkout = RUNS.checkOut(project, project.files());
        Map<String, String> files = project.files();
        assertUnchangedBuildsNothing(checkout, checkout.deploy(), story.toString());

        for (int i = 0; i < EDITS; i++) {
            final ProjectEdits.Edit edit = edits.next(files);
            story.append(edit.title()).append('\n');
            apply(checkout, files, edit);
            final Checkout.Deployment edited = checkout.deploy();
            final Checkout.Deployment fresh = deployClone(project, edit.files());
            final String context = story + edited.output() + "the clone:\n" + fresh.output();
            if (isBuilt(fresh)) {
                assertSameFiles(fresh, edited, context);
                assertUnchangedBuildsNothing(checkout, edited, context);
                files = edit.files();
            } else {
                assertFalse(isBuilt(edited), context);
                story.append("undo that, because the build fails\n");
                apply(checkout, edit.files(), new ProjectEdits.Edit("undo", files, false));
            }
        }
    }

    private static Checkout.Deployment deployClone(
            final SampleProject project, final Map<String, String> files) throws IOException {
        final Map<String, String> committed = new TreeMap<>(files);
        committed.keySet().removeIf(name -> name.matches(ProjectEdits.INSTALLED));
        return RUNS.checkOut(project, committed).deploy();
    }

    /** If the installed packages match their lock, Berth deploys them after a failed build. */
    private static boolean isBuilt(final Checkout.Deployment deployment) {
        return deployment.problems().isEmpty()
                && deployment.builds().stream().noneMatch(line -> line.endsWith(": skipped"));
    }

    private static void apply(
            final Checkout checkout, final Map<String, String> before, final ProjectEdits.Edit edit)
            throws IOException {
        for (final String name : without(before, edit.files()).keySet()) {
            if (!edit.files().containsKey(name)) {
                Files.delete(checkout.root.resolve(name));
            }
        }
        for (final Map.Entry<String, String> one : without(edit.files(), before).entrySet()) {
            final Path file = checkout.root.resolve(one.getKey());
            final FileTime time = edit.keepsTimes() ? Files.getLastModifiedTime(file) : null;
            checkout.write(one.getKey(), one.getValue());
            if (time != null) {
                Files.setLastModifiedTime(file, time);
            }
        }
    }

    private static void assertUnchangedBuildsNothing(
            final Checkout checkout, final Checkout.Deployment first, final String story)
            throws IOException {
        final Checkout.Deployment second = checkout.deploy();
        final String context = story + "without a change:\n" + second.output();
        assertTrue(isBuilt(second), context);
        assertTrue(
                second.builds().stream().allMatch(line -> line.endsWith(": unchanged")), context);
        assertFalse(second.output().contains("building "), context);
        assertSameFiles(first, second, context);
    }

    private static void assertSameFiles(
            final Checkout.Deployment expected,
            final Checkout.Deployment actual,
            final String context)
            throws IOException {
        final Map<String, String> wanted = expected.files();
        final Map<String, String> found = actual.files();
        assertEquals(without(wanted, found), without(found, wanted), context);
    }

    private static Map<String, String> without(
            final Map<String, String> all, final Map<String, String> others) {
        final Map<String, String> rest = new TreeMap<>(all);
        others.forEach(rest::remove);
        return rest;
    }
}
