package io.berth.isolation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A virtual machine monitor. Its machines have virtio block devices, one virtio network device and
 * a serial console. All paths are as the monitor sees them in its sandbox.
 */
interface Monitor {
    /** The descriptor at which the monitor inherits its tap device. */
    int TAP_DESCRIPTOR = 5;

    /** The number of drives after the root. The first is writable, and the others are read-only. */
    int SLOTS = 15;

    /**
     * Returns the command that boots a machine with empty slots. It prints the console, and exits
     * when the guest resets.
     *
     * @param directory holds the kernel, initrd and root of a {@link MicroVmGuest}.
     * @param arguments the kernel's command line.
     */
    List<String> command(Path directory, int memoryMb, int cpus, String arguments);

    /**
     * Puts files into the first slots of a machine that has run no function yet, and waits for
     * that.
     *
     * @param input writes to the monitor's standard input.
     */
    void attach(List<Path> drives, Consumer<String> input, InputStream output) throws IOException;

    /** Returns the device that the monitor needs as /dev/kvm, or empty if it emulates. */
    Optional<Path> kvm();

    Protection protection();
}
