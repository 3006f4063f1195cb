package io.berth.worker.process;

import static io.berth.worker.process.HostDriver.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.code.FunctionRuntime;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessSettingsTest {
    @TempDir private Path directory;

    @Test
    void shouldAddTheLabelsOfItsRuntimesAsFarAsThereIsRoom() throws IOException {
        final ProcessSettings settings =
                read(
                        "berth.worker.runtime.python=Off\r\nberth.worker.runtime.node="
                                + script("node", "exit 1"));
        final List<String> warnings = new ArrayList<>();
        assertEquals(
                "gpu,runtime=java,runtime=node,runtime=provided",
                settings.addLabels("gpu,runtime=java", warnings::add));
        final String fifteen = "a,b,c,d,e,f,g,h,i,j,k,l,m,n,o";
        assertEquals(fifteen + ",runtime=node", settings.addLabels(fifteen, warnings::add));
        assertEquals(2, warnings.size());
        assertFalse(Files.exists(settings.directory()), "nothing is made before it is needed");
    }

    @Test
    void shouldRefuseAProgramThatIsNotThere() {
        assertHas(
                assertThrows(
                                ConfigurationException.class,
                                () -> read("berth.worker.runtime.python=" + directory))
                        .getMessage(),
                "auto, off, or a program");
    }

    @Test
    void shouldLookBehindShimsAndPassOverBrokenOnes() throws IOException {
        final Path broken = script("broken", "echo no version is set >&2; exit 1");
        final Path shim = script("shim", "exec '" + Interpreter.OWN_JAVA + "' \"$@\"");
        assertEquals(
                Interpreter.OWN_JAVA,
                Interpreter.find(FunctionRuntime.JAVA, List.of(broken, shim)).program());
        assertEquals(
                broken + " does not work: no version is set",
                assertThrows(
                                IOException.class,
                                () -> Interpreter.find(FunctionRuntime.PYTHON, List.of(broken)))
                        .getMessage());
    }

    @Test
    void shouldFollowALinkToPythonThatNoSandboxSees() throws IOException {
        final Path python = Path.of("/usr/bin/python3");
        assumeTrue(Files.isSymbolicLink(python), "python3 is not installed");
        final Path link = Files.createSymbolicLink(directory.resolve("python3"), python);
        assumeFalse(
                Interpreter.run(link.toString(), "-V").matches("(?s)Python 3\\.[0-7]\\..*"),
                "python3 is too old");
        assertEquals(
                python.toRealPath(),
                Interpreter.find(FunctionRuntime.PYTHON, List.of(link)).program());
    }

    private Path script(final String name, final String body) throws IOException {
        final Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body);
        assertTrue(file.toFile().setExecutable(true));
        return file;
    }

    private ProcessSettings read(final String lines) throws IOException {
        return ProcessSettings.read(
                ProcessProperties.load(
                        Files.writeString(directory.resolve("worker.properties"), lines)),
                directory.resolve("sandboxes"));
    }
}
