package io.berth.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** QEMU 7.2 or newer with its machine type {@code microvm}. It takes QMP on its standard input. */
final class Qemu implements Monitor {
    static final Path KVM = Path.of("/dev/kvm");

    /** Under KVM the machine has no clock without {@code rtc=on}, and a boot waits 1.2 s for it. */
    private static final String COMMON =
            """
            -M microvm,acpi=on,rtc=on,pcie=off,usb=off,mem-merge=off -nodefaults -no-user-config -no-reboot
            -display none -serial file:/dev/stdout -qmp stdio
            -sandbox on,obsolete=deny,elevateprivileges=deny,spawn=deny,resourcecontrol=deny
            -global virtio-mmio.force-legacy=false
            -m %2$s -smp %3$s -kernel %1$s/kernel -initrd %1$s/initrd
            -netdev tap,id=net,fd=%4$s -device virtio-net-device,netdev=net,mac=%5$s
            -blockdev driver=file,node-name=root,filename=%1$s/root,read-only=on,locking=off
            -device virtio-blk-device,drive=root
            """;

    /** A slot is larger than any drive, so the guest need not learn a new size. */
    private static final String SLOT =
            """
            -blockdev driver=null-co,node-name=empty%1$s,size=1099511627776,read-zeroes=on,read-only=%2$s
            -device virtio-blk-device,id=slot%1$s,drive=empty%1$s,queue-size=64,werror=report
            """;

    /**
     * The driver "file" passes bytes through, so QEMU never interprets what a guest has written.
     */
    private static final String ATTACH =
            """
            {"execute":"blockdev-add","arguments":{"driver":"file","node-name":"drive%1$s","filename":"%2$s",
             "read-only":%3$s,"locking":"off","discard":"unmap","cache":{"no-flush":true}}}
            {"execute":"qom-set","arguments":{"path":"slot%1$s","property":"drive","value":"drive%1$s"}}
            """;

    private static final String DONE = "\"attached\"";
    private static final Pattern ERROR = Pattern.compile("\"desc\": \"(.*)\"");
    private static final Pattern BOGOMIPS = Pattern.compile("bogomips\\s*: (\\d+\\.\\d+)");
    private static final int GROUP_ACCESS = 0b110_000;
    private static final int OTHERS_ACCESS = 0b110;
    private static final int MAX_ANSWER_CHARS = 64 << 10;

    private final String program = Programs.require("qemu-system-x86_64", "qemu-system-x86");
    private final Path kvm;

    /**
     * @param kvm the hypervisor's device, or null to emulate.
     */
    Qemu(final Path kvm) throws IOException {
        this.kvm = kvm;
    }

    static Qemu of(final MicroVmSettings settings) throws IOException {
        if (settings.isEmulated()) {
            return new Qemu(null);
        }
        if (!Files.isWritable(KVM)) {
            throw new IOException(
                    Files.exists(KVM)
                            ? "this user cannot open " + KVM + ": add it to the group kvm"
                            : "the host has no "
                                    + KVM
                                    + ": enable virtualization, or use a host with KVM");
        }
        if (GuestUser.WORKER_IS_ROOT) {
            checkGroupOf(KVM);
        }
        return new Qemu(KVM);
    }

    /** A root worker runs QEMU as another user, which has only the device's group. */
    static void checkGroupOf(final Path device) throws IOException {
        final int mode = (int) Files.getAttribute(device, "unix:mode");
        final boolean isForGroup =
                (mode & GROUP_ACCESS) == GROUP_ACCESS
                        && (int) Files.getAttribute(device, "unix:gid") != 0;
        if (!isForGroup && (mode & OTHERS_ACCESS) != OTHERS_ACCESS) {
            throw new IOException(
                    "only the owner of %s can open it, and QEMU runs as another user: run 'chgrp kvm %1$s; chmod 660 %1$s', as udev does"
                            .formatted(device));
        }
    }

    @Override
    public List<String> command(
            final Path directory, final int memoryMb, final int cpus, final String arguments) {
        final StringBuilder options =
                new StringBuilder(
                        COMMON.formatted(
                                directory,
                                memoryMb,
                                cpus,
                                TAP_DESCRIPTOR,
                                PrivateNetwork.GUEST_MAC));
        for (int slot = 0; slot < SLOTS; slot++) {
            options.append(SLOT.formatted(slot, slot > 0 ? "on" : "off"));
        }
        // Nested virtualization would expose much more of the host's kernel.
        options.append(
                kvm == null
                        ? "-accel tcg,tb-size=96 -cpu Nehalem-v1,rdrand=on"
                        : "-accel kvm -cpu host,vmx=off,svm=off,pmu=off");
        return Programs.with(
                List.of(program, "-append", kvm == null ? arguments + forEmulation() : arguments),
                options.toString().split("\\s+"));
    }

    /** An emulated kernel on a busy host fails to measure its clock, which is the host's. */
    private static String forEmulation() {
        final Matcher speed = BOGOMIPS.matcher(KernelFiles.read(Path.of("/proc/cpuinfo")));
        return " mitigations=off no_timer_check tsc=reliable"
                + (speed.find()
                        ? " tsc_early_khz=" + Math.round(Double.parseDouble(speed.group(1)) * 500)
                        : "");
    }

    @Override
    public void attach(
            final List<Path> drives, final Consumer<String> input, final InputStream output)
            throws IOException {
        final StringBuilder commands = new StringBuilder("{\"execute\":\"qmp_capabilities\"}\n");
        for (int slot = 0; slot < drives.size(); slot++) {
            commands.append(ATTACH.formatted(slot, drives.get(slot), slot > 0));
        }
        input.accept(commands + "{\"execute\":\"query-name\",\"id\":" + DONE + "}\n");
        final StringBuilder answers = new StringBuilder();
        final byte[] bytes = new byte[4 << 10];
        while (answers.indexOf(DONE) < 0) {
            final int count = output.read(bytes);
            if (count < 0 || answers.length() > MAX_ANSWER_CHARS) {
                throw new IOException("QEMU does not answer");
            }
            answers.append(new String(bytes, 0, count, UTF_8));
        }
        final Matcher error = ERROR.matcher(answers);
        if (error.find()) {
            throw new IOException("QEMU refuses a drive: " + error.group(1));
        }
    }

    @Override
    public Optional<Path> kvm() {
        return Optional.ofNullable(kvm);
    }

    @Override
    public Protection protection() {
        return kvm == null
                ? new Protection(
                        "isolation",
                        "microvm under emulation, which is no security boundary",
                        MicroVmSettings.ACCELERATOR + "=kvm, except in tests")
                : new Protection("isolation", "microvm on QEMU and KVM", "");
    }
}
