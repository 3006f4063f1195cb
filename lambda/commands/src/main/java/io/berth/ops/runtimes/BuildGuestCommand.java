package io.berth.ops.runtimes;

import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.isolation.MicroVmGuest;
import io.berth.isolation.MicroVmSettings;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.WritingCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth worker build-guest}. */
@Command(
        name = "build-guest",
        description = {
            "Builds the kernel and root file system of micro-VMs from Debian's packages.",
            "The guest gets this host's Python, Node, Ruby and Java. Only the kernel is downloaded."
        })
public final class BuildGuestCommand extends WritingCommand {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Directory of the guest, whose earlier guest is replaced (default: ${DEFAULT-VALUE}).")
    private Path directory = MicroVmSettings.DEFAULT_GUEST;

    @Option(
            names = "--package",
            paramLabel = "NAME",
            description =
                    "Another package of this host to include, with its dependencies. May be repeated.")
    private List<String> packages = new ArrayList<>();

    @Option(
            names = "--kernel",
            paramLabel = "FILE",
            description = "Debian package of a kernel to use, instead of downloading one.")
    private Path kernel;

    @Override
    public void run() {
        Checks.check(
                kernel == null || Files.isRegularFile(kernel),
                "--kernel: " + kernel + " is not a file");
        final Path guest = directory.toAbsolutePath().normalize();
        try {
            final List<String> all = new ArrayList<>(MicroVmGuest.interpreterPackages());
            all.addAll(packages);
            MicroVmGuest.build(guest, all, kernel, output::tell);
        } catch (final IOException problem) {
            throw new UserError("cannot build the guest: " + Errors.reason(problem), problem);
        }
        out.printf("the guest is in %s%n%nAdd to the worker's settings:%n", guest);
        out.println("  berth.worker.isolation=microvm");
        if (!guest.equals(MicroVmSettings.DEFAULT_GUEST)) {
            out.println("  berth.worker.microvm.guest=" + guest);
        }
        out.printf("%nLet the service use /dev/kvm, check the host and restart the worker:%n");
        out.println("  adduser berth kvm");
        out.println("  berth doctor --config /etc/berth/worker.properties");
        out.println("  systemctl restart berth-worker");
    }
}
