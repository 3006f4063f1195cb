package io.berth.worker.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.manifest.FunctionRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuntimeSettingsTest {
    @TempDir private Path directory;

    @Test
    void shouldAddTheLabelsOfRelease02FirstAndOfferShorterListsToAFullCluster() throws IOException {
        final RuntimeSettings settings =
                read(
                        "berth.worker.runtime.image=off\nberth.worker.runtime.node=Off\r\nberth.worker.runtime.java=off\r\nberth.worker.runtime.ruby="
                                + script("ruby3.3", "exit 1")
                                + "\nberth.worker.runtime.python="
                                + pythons("3.9", "3.7", "3.10", "3.13"));
        final List<String> warnings = new ArrayList<>();
        final String few = "gpu,runtime=provided,runtime=python";
        final String more = few + ",runtime.level=3,runtime=ruby";
        final String all =
                more
                        + ",runtime/"
                        + RuntimeSettings.ARCHITECTURE
                        + ",runtime/python3.9,runtime/ruby3.3,runtime/python3.13,runtime/python3.10";

        assertEquals(
                List.of(all, more, few),
                settings.labelsToTry("gpu,runtime=provided", warnings::add));
        assertEquals(List.of(), warnings);

        final String fourteen = "a,b,c,d,e,f,g,h,i,j,k,l,m,n";
        assertEquals(
                List.of(fourteen + ",runtime=python,runtime=provided"),
                settings.labelsToTry(fourteen, warnings::add));
        assertEquals(
                List.of(
                        "berth.worker.labels has reached the limit: cannot add runtime.level=3, so functions with layers do not run here",
                        "berth.worker.labels has reached the limit: cannot add runtime=ruby, so functions of that runtime do not run here"),
                warnings);
    }

    @Test
    void shouldChooseTheVersionAskedForAndOtherwiseTheFirstProgram() throws IOException {
        final String programs = pythons("3.11", "3.12") + " , " + script("python3.13", "exit 1");
        final Offer offer =
                read("berth.worker.runtime.python=" + programs)
                        .offers()
                        .get(FunctionRuntime.PYTHON);
        assertFalse(Files.exists(directory.resolve("ran")), "a starting worker runs no script");

        assertEquals("3.12", offer.find(FunctionRuntime.PYTHON, "3.12").version());
        for (final String absentOrBroken : List.of("", "3.9", "3.13")) {
            assertEquals("3.11", offer.find(FunctionRuntime.PYTHON, absentOrBroken).version());
        }
    }

    @Test
    void shouldOfferOnlyTheInterpretersThatTheGuestOfMicroVmsHas() throws IOException {
        final Path real = directory.toRealPath();
        for (final String part : List.of("kernel", "initrd", "root", "packages")) {
            Files.createFile(real.resolve(part));
        }
        Files.writeString(real.resolve("paths"), real + "\n" + real.resolve("python3.12"));

        final Map<FunctionRuntime, Offer> offers =
                read("berth.worker.isolation=microvm\nberth.worker.microvm.guest="
                                + real
                                + "\nberth.worker.runtime.python="
                                + pythons("3.11", "3.12")
                                + "\nberth.worker.runtime.ruby="
                                + script("ruby3.3", "exit 1"))
                        .offers();

        assertEquals(
                "3.12",
                offers.get(FunctionRuntime.PYTHON).find(FunctionRuntime.PYTHON, "3.11").version());
        assertFalse(offers.containsKey(FunctionRuntime.RUBY));
    }

    @Test
    void shouldReadVersionsFromTheFilesOfInstallations() throws IOException {
        for (final String home : List.of("v9.11.2", "v22.1.0", "v20.19.0")) {
            Files.createDirectories(directory.resolve(home + "/bin"));
            script(home + "/bin/node", "");
        }
        final List<String> versions = new ArrayList<>();
        for (final Path node : HostPrograms.installedIn("node", directory.toString(), "/absent")) {
            versions.add(new NodeRuntime().readVersion(node));
        }
        assertEquals(List.of("22", "20", "9"), versions);

        Files.writeString(directory.resolve("release"), "OS=x\nJAVA_VERSION=\"1.8.0_402\"\n");
        final String java = new JavaRuntime().readVersion(directory.resolve("jre/bin/java"));
        assertEquals("8", FunctionRuntime.JAVA.versionIn(java));
    }

    @Test
    void shouldRefuseAProgramOrDirectoryThatIsNotThere() throws IOException {
        assertRefused("runtime.python=" + directory, "auto, off, or a program");
        assertRefused("runtime.python=auto, pyhton3.12", "'pyhton3.12' is none");
        assertRefused(
                "default.layers=" + directory.resolve("absent"),
                "auto, off, or an existing directory");

        final Path withComma = script("a,b", "");
        assertEquals(
                List.of(withComma),
                read("berth.worker.runtime.node=" + withComma)
                        .offers()
                        .get(FunctionRuntime.NODE)
                        .defaults());
    }

    private void assertRefused(final String setting, final String advice) {
        final String message =
                assertThrows(ConfigurationException.class, () -> read("berth.worker." + setting))
                        .getMessage();
        assertTrue(message.contains(advice), message);
    }

    @Test
    void shouldPreferTheDefaultLayerOfAVersion() throws IOException {
        final Path any = Files.createDirectory(directory.resolve("nodejs"));
        final Path one = Files.createDirectory(directory.resolve("nodejs22.x"));
        final DefaultLayers layers =
                read("berth.worker.default.layers=" + directory).defaultLayers();

        assertEquals(Optional.of(one), layers.find(FunctionRuntime.NODE, "22"));
        assertEquals(Optional.of(any), layers.find(FunctionRuntime.NODE, "20"));
        assertEquals(Optional.empty(), layers.find(FunctionRuntime.PYTHON, "3.12"));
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
                HostPrograms.run(link.toString(), "-V").matches("(?s)Python 3\\.[0-7]\\..*"),
                "python3 is too old");
        assertEquals(
                python.toRealPath(),
                Interpreter.find(FunctionRuntime.PYTHON, List.of(link)).program());
    }

    @Test
    void shouldUseAnInstalledVersionAtOnceAndInPlaceOfTheHosts() throws IOException {
        final Path root = Files.createDirectory(directory.resolve("runtimes"));
        final String lines =
                "berth.worker.default.layers=off\nberth.worker.installed.runtimes=%s\nberth.worker.runtime.python=%s"
                        .formatted(root, pythons("3.8"));
        final RuntimeSettings settings = read(lines + ", auto");
        final Path bin = Files.createDirectories(root.resolve("home/bin"));
        Files.move(Path.of(pythons("3.99")), bin.resolve("python3"));
        Files.createSymbolicLink(root.resolve("python3.99"), Path.of("home"));
        assertFalse(
                settings.labelsToTry("", line -> {}).get(0).contains("3.99"), "it is incomplete");

        Files.createFile(root.resolve("home").resolve(InstalledRuntimes.DESCRIPTION));
        assertTrue(settings.labelsToTry("", line -> {}).get(0).contains("runtime/python3.99"));
        assertEquals("3.8", python(settings).find(FunctionRuntime.PYTHON, "").version());
        assertEquals("", python(settings).choose(FunctionRuntime.PYTHON, "3.7"));

        Files.createSymbolicLink(root.resolve("python3.8"), Path.of("home"));
        final Interpreter usual = python(settings).find(FunctionRuntime.PYTHON, "");
        assertEquals(List.of(bin.getParent().toRealPath()), usual.needs());
        assertEquals("3.8", python(settings).choose(FunctionRuntime.PYTHON, "3.7"));
        assertEquals(Map.of(), python(read(lines)).installed(), "the list has no auto");

        assertEquals(List.of(), sdkOf(settings, "python3.99"));
        Files.createDirectories(root.resolve("home/lib/python3.99/site-packages/boto3"));
        assertEquals(List.of("boto3"), sdkOf(settings, "python3.99"));
    }

    private static Offer python(final RuntimeSettings settings) {
        return settings.offers().get(FunctionRuntime.PYTHON);
    }

    private static List<String> sdkOf(final RuntimeSettings settings, final String name) {
        return InventoryRoute.of(settings).interpreters().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow()
                .sdk();
    }

    private Path script(final String name, final String body) throws IOException {
        final Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body);
        assertTrue(file.toFile().setExecutable(true));
        return file;
    }

    /** Returns a list of stand-ins that answer the worker's question as these versions would. */
    private String pythons(final String... versions) throws IOException {
        final List<String> programs = new ArrayList<>();
        for (final String version : versions) {
            final String body = "touch '%s/ran'; echo 'berth: %s'; echo \"berth: $0\"";
            programs.add(script("python" + version, body.formatted(directory, version)).toString());
        }
        return String.join(",", programs);
    }

    private RuntimeSettings read(final String lines) throws IOException {
        return RuntimeSettings.read(
                ProcessProperties.load(
                        Files.writeString(directory.resolve("worker.properties"), lines)));
    }
}
