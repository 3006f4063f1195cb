package io.berth.proof.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostTest {
    @TempDir Path bin;

    @BeforeEach
    void installAllButNginx() throws IOException {
        for (final String program :
                List.of("wrk", "haproxy", "python3", "node", "taskset", "setpriv")) {
            Files.createFile(
                    bin.resolve(program),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
        }
    }

    @Test
    void shouldNameAMissingProgramOnlyForThePartsThatNeedIt() {
        final Host host = new Host(List.of(bin), "0-1");
        assertEquals(Optional.empty(), host.obstacle(List.of(Part.HAPROXY, Part.BURSTS)));
        assertEquals(
                Optional.of(
                        "part nginx needs the program nginx: install the package nginx-light, or select other parts with --only"),
                host.obstacle(List.of(Part.values())));
    }

    @Test
    void shouldPinWorkersOnlyToCpusThatThisProcessMayUse() {
        final Host two = new Host(List.of(bin), "\t3,8-11");
        assertEquals(List.of("3", "8"), List.of(two.cpuOf(0), two.cpuOf(1)));

        final Host one = new Host(List.of(bin), "5");
        assertEquals(Optional.empty(), one.obstacle(List.of(Part.BURSTS)));
        assertEquals(
                Optional.of(
                        "part mix needs two CPUs, and this process may use one: select other parts with --only"),
                one.obstacle(List.of(Part.MIX)));
    }
}
