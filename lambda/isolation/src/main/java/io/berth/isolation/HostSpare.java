package io.berth.isolation;

import io.berth.kernel.KernelFiles;
import io.berth.kernel.ProcFiles;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A spare in a bubblewrap sandbox. Its /var/task and /opt are directories of a shared mount that
 * exists only in the namespace from which bubblewrap was started. Whatever is mounted on them there
 * appears in this sandbox and in no other, and nothing propagates back. A helper waits in that
 * namespace, outside the sandbox, to mount one function's directories and exit.
 */
final class HostSpare implements Spare {
    private static final String SHARE = "share";
    private static final List<Path> ATTACHED =
            List.of(Path.of(GuestFiles.CODE), Path.of(GuestFiles.LAYERS));

    private static final String PREPARE =
            """
            mount -n -t tmpfs -o size=4k,mode=755 --make-shared berth %1$s
            (umask 022; cd %1$s; mkdir -p empty stage/var/task stage/opt %2$s)
            """;

    /**
     * Reads two paths and mounts them. A propagated mount keeps the flags with which it appears, so
     * each is made read-only at a place that the guest cannot see.
     *
     * <p>The guest's working directory would stay the covered placeholder, and a JVM cannot change
     * it. The helper therefore makes the placeholder its own root and calls pivot_root, which moves
     * every process that works in that directory to the code. That call leaves the placeholder on
     * top. Covering it again is quicker than unmounting it, which waits for all CPUs.
     *
     * <p>This is Perl because mount(8) cannot wait for its arguments, and starting it takes 4 ms.
     */
    private static final String HELPER =
            """
            my ($mount, $statfs, $setns, $pivot_root, $share, $guest) = @ARGV;
            my ($rdonly, $nosuid, $nodev, $noexec, $remount, $bind) = (1, 2, 4, 8, 32, 4096);
            sub call {
              my ($number, @arguments) = @_;
              syscall($number, @arguments) == 0 or die "$!\\n";
            }
            open(my $namespace, "<", "$guest/ns/mnt") or die "$!\\n";
            opendir(my $placeholder, "$guest/root/var/task") or die "$!\\n";
            ($/, $|) = ("\\0", 1);
            print "\\0";
            my @sources = (scalar <STDIN>, scalar <STDIN>);
            chomp(@sources) == 2 or exit;
            for my $target ("var/task", "opt") {
              my ($stage, $status) = ("$share/stage/$target", "\\0" x 120);
              call($mount, shift @sources, $stage, 0, $bind, 0);
              syscall($statfs, $stage, $status) == 0 or die "$!\\n";
              my $flags = $rdonly | $nosuid | $nodev | (unpack("x80 Q", $status) & $noexec);
              call($mount, 0, $stage, 0, $remount | $bind | $flags, 0);
              call($mount, $stage, "$share/$target", 0, $bind, 0);
            }
            call($setns, fileno($namespace), 0);
            opendir(my $code, "/var/task") or die "$!\\n";
            chdir($placeholder) && chroot(".") && chdir($code) or die "$!\\n";
            call($pivot_root, ".", ".");
            call($mount, ".", ".", 0, $bind, 0);
            print "\\0";
            """;

    /** The numbers of the system calls mount, statfs, setns and pivot_root. */
    private static final List<String> CALLS =
            SystemCalls.IS_ARM
                    ? List.of("40", "43", "268", "41")
                    : List.of("165", "137", "308", "155");

    private final HostGuest guest;
    private final GuestSpec blank;
    private final Path share;
    private final List<Long> hostFiles = GuestFiles.timesOfCopiedFiles();
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private final Process helper;

    /** Starts a prepared guest as a spare. After a failure, nothing is left of it. */
    HostSpare(
            final HostGuest guest,
            final GuestSpec blank,
            final Consumer<Channel> connections,
            final CpuLedger ledger)
            throws IOException {
        this.guest = guest;
        this.blank = blank;
        share = guest.directory().resolve(SHARE);
        guest.startAsSpare(blank, connections);
        try {
            guest.awaitSandbox();
            helper = Programs.builder(helperCommand()).start();
            guest.end().thenRun(helper::destroyForcibly);
            Programs.awaitReady(helper, helper.getInputStream());
            ledger.addHelper(
                    ProcFiles.schedstat(ProcFiles.PROC.resolve(Long.toString(helper.pid())))
                            .cpuNs());
        } catch (final IOException | RuntimeException failed) {
            guest.kill();
            guest.end().join();
            throw failed;
        }
    }

    /** Extensions start with the sandbox, and a later mount would cover an interpreter in /opt. */
    static boolean suits(final GuestSpec function) {
        return function.image() == null
                && function.extensions().isEmpty()
                && function.readOnly().stream()
                        .noneMatch(path -> ATTACHED.stream().anyMatch(path::startsWith));
    }

    /** Returns the commands that create the shared mount, and then start the sandbox. */
    static String startScript(
            final Confinement confinement,
            final GuestSpec blank,
            final long serial,
            final Path directory)
            throws IOException {
        final Path share = Files.createDirectory(directory.resolve(SHARE));
        final GuestSpec shown = blank.withFiles(share.resolve("var/task"), share.resolve("opt"));
        return "exec "
                + Programs.line(
                        Programs.with(
                                Programs.ownMounts(),
                                Programs.SHELL,
                                "-ec",
                                PREPARE.formatted(
                                                Programs.quote(share),
                                                Programs.line(placeholders(blank)))
                                        + confinement.startScript(shown, serial, directory)));
    }

    /**
     * Returns the directories that a spare sees until it has a function. The dynamic linker would
     * never again search a directory of its path that was missing when the program started.
     */
    private static List<String> placeholders(final GuestSpec blank) {
        final String libraries = blank.environment().getOrDefault("LD_LIBRARY_PATH", "");
        return Stream.concat(ATTACHED.stream(), Stream.of(libraries.split(":")).map(Path::of))
                .map(Path::normalize)
                .filter(path -> ATTACHED.stream().anyMatch(path::startsWith))
                .map(path -> "." + path)
                .toList();
    }

    private List<String> helperCommand() throws IOException {
        final List<String> command = new ArrayList<>(Programs.mountsOf(guest.pid()));
        command.addAll(List.of(Programs.require("perl", "perl-base"), "-e", HELPER));
        command.addAll(CALLS);
        command.add(share.toString());
        command.add(firstProcess().toString());
        return command;
    }

    /** Returns the /proc directory of the sandbox's first process. */
    private Path firstProcess() throws IOException {
        return PidFile.in(guest.directory())
                .unchecked()
                .map(shell -> ProcFiles.PROC.resolve(Long.toString(shell.pid())))
                .orElseThrow(() -> new IOException("the spare sandbox has ended"));
    }

    @Override
    public Guest guest() {
        return guest;
    }

    @Override
    public boolean isUsable() {
        return !isTaken.get() && isCurrent();
    }

    private boolean isCurrent() {
        return helper.isAlive()
                && guest.isWaiting()
                && hostFiles.equals(GuestFiles.timesOfCopiedFiles());
    }

    @Override
    public Map<String, String> assign(final GuestSpec function, final Consumer<Channel> connections)
            throws IOException {
        if (isTaken.getAndSet(true)) {
            throw new IOException("the spare sandbox already has a function");
        }
        try {
            if (!suits(function)
                    || !function.toSpare(blank.command(), blank.environment()).equals(blank)) {
                throw new IOException("the spare sandbox was started for another kind of function");
            }
            if (!isCurrent()) {
                throw new IOException("the spare sandbox has ended or is out of date");
            }
            final Path layers = function.layers();
            final Path content = layers == null ? share.resolve("empty") : layers;
            Programs.write(helper, function.code() + "\0" + content + "\0");
            // The helper mounts meanwhile.
            final Map<String, String> environment = guest.adopt(function, connections);
            awaitMounts();
            guest.settleLater(function);
            return environment;
        } catch (final IOException | RuntimeException failed) {
            guest.kill();
            throw failed;
        }
    }

    private void awaitMounts() throws IOException {
        try {
            Programs.awaitReady(helper, helper.getInputStream());
        } catch (final IOException failed) {
            throw new IOException(
                    "the function's files cannot be mounted: " + failed.getMessage(), failed);
        }
    }

    /** Checks that the sandbox sees a directory as both its code and its layers, read-only. */
    void requireShown(final Path directory) throws IOException {
        final Path shell = firstProcess();
        final String table = KernelFiles.read(shell.resolve("mountinfo"));
        for (final Path path : ATTACHED) {
            if (!Files.isSameFile(directory, Path.of(shell + "/root" + path))
                    || table.lines()
                            .filter(line -> line.contains(" " + path + " "))
                            .anyMatch(line -> !line.contains(" ro,nosuid,nodev"))) {
                throw new IOException("no read-only mount appears at " + path);
            }
        }
        if (!Files.isSameFile(directory, shell.resolve("cwd"))) {
            throw new IOException("the working directory does not follow the code");
        }
    }
}
