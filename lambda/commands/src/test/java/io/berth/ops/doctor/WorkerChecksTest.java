package io.berth.ops.doctor;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.testing.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkerChecksTest {
    @TempDir Path directory;

    @Test
    void shouldWarnOfPlainProcessesAndFailOnABrokenRuntime() throws IOException {
        final String said =
                doctor(
                        "berth.worker.isolation=plain\nberth.worker.runtime.python=false\nberth.worker.runtime.node=off");

        for (final String line :
                List.of(
                        "warning isolation       none: functions are plain",
                        "warning sandbox network the host's",
                        "fail    runtime python  ",
                        "ok      runtime node    not offered",
                        "ok      images          not offered: they need busybox-static",
                        "worker: ",
                        "exit 1")) {
            assertHas(said, "\n" + line);
        }
    }

    @Test
    void shouldRefuseWhatTheWorkerWouldRefuse() throws IOException {
        final String said = doctor("berth.worker.isolation=docker");

        assertHas(said, "expected auto or bubblewrap or runc or plain");
        assertEquals(2, said.lines().count(), said);
    }

    @Test
    void shouldSetUpNoWorkerWithAnUnknownLauncher() {
        final Path file = directory.resolve("worker.properties");

        BERTH.run(
                        "worker join w --nodes 127.0.0.1 --isolation none --config",
                        file,
                        "--data",
                        directory)
                .failsInOneLine(2, "berth.worker.isolation=none is not allowed");

        assertFalse(Files.exists(file));
    }

    @Test
    void shouldFailInsteadOfFallingBackIfMicroVmsCannotRun() throws IOException {
        final String output =
                doctor("berth.worker.isolation=microvm\nberth.worker.microvm.guest=" + directory);

        assertHas(output, "\nfail    isolation", "micro-vms.md", "\nexit 1");
    }

    private String doctor(final String settings) throws IOException {
        final Path keys = Files.writeString(directory.resolve("keys"), "w 1 " + "0".repeat(64));
        final Path file =
                Files.writeString(
                        directory.resolve("worker.properties"),
                        "\uFEFFberth.worker.name=w\r\nberth.worker.endpoint=127.0.0.1:4000\r\nberth.cluster.ingress=127.0.0.1:4002\r\nberth.keys.file="
                                + keys
                                + "\r\n"
                                + settings);
        final Output output =
                BERTH.run("doctor --config", file, "--json", directory + "/report.json");
        return output.text() + "exit " + output.code() + "\n";
    }

    @Test
    void shouldFailIfTheSandboxDirectoryCannotBeCreated() throws IOException {
        final String output =
                doctor(
                        "berth.worker.isolation=plain\nberth.worker.sandbox.dir="
                                + directory.resolve("keys/sandboxes"));

        assertHas(output, "\nfail    sandbox files", "\nexit 1");
    }
}
