package io.berth.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.Archive;
import io.berth.code.RuntimeLabels;
import io.berth.testing.Zip;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs uv and pip with local wheels, each of which prints its own tag. */
@Tag("long")
@Tag("concurrent")
class PythonBuildsTest {
    private Project project;
    private Path wheels;

    @BeforeEach
    void makeWheels(@TempDir final Path scratch) throws IOException {
        project = new Project(scratch).offer("python3");
        wheels = Files.createDirectory(scratch.resolve("wheels"));
        project.environment.put("PIP_FIND_LINKS", wheels.toString());
        wheel("pure", "py3-none-any", "Requires-Dist: native\n");
        for (final String python : new String[] {"cp312-cp312", "cp313-cp313"}) {
            wheel("native", python + "-manylinux2014_x86_64", "");
            wheel("native", python + "-manylinux_2_28_aarch64", "");
            wheel("native", python + "-macosx_11_0_arm64", "");
        }
    }

    private void wheel(final String name, final String tag, final String metadata)
            throws IOException {
        final String info = name + "-1.0.dist-info/";
        final Map<String, String> files =
                Map.of(
                        name + "/__init__.py",
                        "print('" + tag + "')",
                        info + "METADATA",
                        "Metadata-Version: 2.1\nName: " + name + "\nVersion: 1.0\n" + metadata,
                        info + "WHEEL",
                        "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: " + tag + '\n',
                        info + "RECORD",
                        name + "/__init__.py,,\n" + info + "RECORD,,\n");
        final Zip zip = new Zip();
        files.forEach(zip::add);
        zip.writeTo(wheels.resolve(name + "-1.0-" + tag + ".whl"));
    }

    private String nativeOf(final Archive archive, final String directory) throws Exception {
        return project.run(archive, "python3", "-S", directory + "native/__init__.py");
    }

    @ParameterizedTest
    @ValueSource(strings = {"uv", "pip3"})
    void shouldInstallWheelsForTheFunctionsVersionAndProcessor(final String tool) throws Exception {
        project.offer(tool);
        project.write("common-requirements.txt", "pure==1.0\n");
        Files.write(
                project.write("src/requirements.txt", ""),
                "\uFEFF# Saved by PowerShell\r\n-r ../common-requirements.txt\r\n"
                        .getBytes(StandardCharsets.UTF_16LE));
        project.write("src/app.py", "import pure");

        project.architecture = RuntimeLabels.X86;
        final Archive archive = project.build(project.request("src", "python3.12", "app.py"));
        assertEquals("cp312-cp312-manylinux2014_x86_64", nativeOf(archive, ""));
        assertEquals("py3-none-any", project.run(archive, "python3", "-S", "app.py"));

        project.architecture = RuntimeLabels.ARM;
        final BuildRequest other = project.request("src", "python3.13", "app.py");
        assertEquals("cp313-cp313-manylinux_2_28_aarch64", nativeOf(project.build(other), ""));

        Files.move(wheels, wheels.resolveSibling("gone"));
        project.write("src/app.py", "print('edited')");
        assertEquals("edited", project.run(project.build(other), "python3", "-S", "app.py"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"uv", "pip3"})
    void shouldBuildALayerFromAProjectFileAndNameAMissingWheel(final String tool) throws Exception {
        project.offer(tool);
        project.architecture = RuntimeLabels.X86;
        project.write(
                "layer/pyproject.toml", "[project]\nname = 'a'\ndependencies = ['native>=1']");
        project.write("layer/helper.py", "");

        final Archive archive =
                project.build(
                        project.request("layer", "python3.13", null, Project.method("python3.13")));
        assertEquals("cp313-cp313-manylinux2014_x86_64", nativeOf(archive, "python/"));
        assertTrue(archive.names().contains("python/helper.py"));

        project.write("src/requirements.txt", "native");
        project.write("src/app.py", "import native");
        final Builder.Job job =
                project.job(project.request("src", "python3.10", "app.py")).orElseThrow();
        final BuildFailure failure = assertThrows(BuildFailure.class, job::run);
        assertTrue(failure.getMessage().contains("native"), failure::getMessage);
        assertFalse(job.isDispensable(failure, false));
    }
}
