package io.berth.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Program;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A Debian server with systemd and cgroups v2, emulated by QEMU in a network namespace without a
 * route. Its clock counts instructions, so a busy machine causes no timeouts in it. Its scripts are
 * in {@code src/test/resources/guest}.
 */
final class DebianGuest implements AutoCloseable {
    private static final Path SCRIPTS = Path.of("src/test/resources/guest").toAbsolutePath();
    private static final Path CACHE =
            Path.of(
                    System.getenv()
                            .getOrDefault(
                                    "XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
                    "berth-tests");
    private static final int LIMIT_MINUTES = 40;

    private static final String QEMU =
            """
            exec setpriv --pdeathsig KILL unshare --net qemu-system-x86_64 -nodefaults -display none \\
              -machine q35 -accel tcg -icount shift=0 -rtc clock=vm -smp 1 -m 3072 \\
              -kernel "$0/boot/kernel" -initrd "$0/boot/initrd" \\
              -append 'root=/dev/vda console=ttyS0 quiet mitigations=off cryptomgr.notests systemd.journald.forward_to_console' \\
              -drive file=disk,format=raw,if=virtio,cache=unsafe -nic user,restrict=on,model=virtio-net-pci \\
              -device virtio-rng -serial "file:$1" \\
              -device virtio-serial -chardev stdio,id=agent -device virtserialport,chardev=agent,name=agent
            """;

    private final Path console;
    private final Process qemu;
    private final Scanner responses;

    /**
     * Prepares a disk and boots it.
     *
     * @param name names the file in {@code target} that gets the guest's journal.
     * @param packages the packages that the scripts can install, by name.
     * @param preparation commands of prepare.bash.
     */
    DebianGuest(
            final String name,
            final Path directory,
            final Map<String, Path> packages,
            final String preparation)
            throws Exception {
        final String debian = cached("debian", "bookworm").toString();
        final Path files = Files.createDirectory(directory.resolve("test"));
        for (final File script : SCRIPTS.toFile().listFiles()) {
            Files.copy(script.toPath(), files.resolve(script.getName()));
        }
        for (final Map.Entry<String, Path> deb : packages.entrySet()) {
            Files.copy(deb.getValue(), files.resolve(deb.getKey() + ".deb"));
        }
        build(
                directory,
                "unshare --net --uts --pid --kill-child --mount-proc bash",
                SCRIPTS + "/disk.sh",
                debian,
                preparation);
        console = Path.of("target/guest-" + name + ".log").toAbsolutePath();
        qemu =
                new ProcessBuilder("sh", "-c", QEMU, debian, console.toString())
                        .directory(directory.toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        responses = new Scanner(qemu.getInputStream(), StandardCharsets.UTF_8).useDelimiter("\0");
        awaitBoot();
    }

    static void assumeHostCan() {
        Program.requireAll("qemu-system-x86_64", "mmdebstrap", "mke2fs", "ip", "git");
        assumeTrue("root".equals(System.getProperty("user.name")), "this test needs root");
        assumeTrue("amd64".equals(System.getProperty("os.arch")), "this test needs x86-64");
    }

    /** Returns the package that a commit of this repository builds. */
    static Path packageOf(final String commit) throws Exception {
        return cached("release", commit).resolve("berth.deb");
    }

    /** Returns the directory that a script fills. Only the first use needs the network. */
    private static Path cached(final String name, final String version) throws Exception {
        final Path script = SCRIPTS.resolve(name + ".sh");
        final Path result =
                CACHE.resolve(
                        "%s-%s-%08x".formatted(name, version, Files.readString(script).hashCode()));
        if (Files.notExists(result)) {
            final Path partial =
                    Files.createTempDirectory(Files.createDirectories(CACHE), "partial");
            build(SCRIPTS, "unshare --mount bash", script, partial + "/result", version);
            Files.move(partial.resolve("result"), result);
            Files.delete(partial);
        }
        return result;
    }

    private static void build(final Path directory, final String words, final Object... arguments) {
        Program.of(words, arguments).in(directory).within(Duration.ofMinutes(LIMIT_MINUTES)).ok();
    }

    /**
     * Runs commands as root, with the functions of steps.bash. Returns their output if they
     * succeed.
     */
    String run(final String commands) throws IOException {
        send(commands);
        return response(commands);
    }

    void reboot() throws IOException {
        // The agent must not respond before it stops.
        send("systemctl reboot; sleep infinity");
        awaitBoot();
    }

    private void awaitBoot() {
        assertEquals("booted", response("the boot"));
    }

    private void send(final String commands) throws IOException {
        qemu.outputWriter().append(commands).append('\0').flush();
    }

    private String response(final String subject) {
        final String response =
                CompletableFuture.supplyAsync(
                                () -> responses.hasNext() ? responses.next() : "QEMU has exited")
                        .completeOnTimeout("no response", LIMIT_MINUTES, TimeUnit.MINUTES)
                        .join();
        if (!response.startsWith("0\n")) {
            close();
            throw new AssertionError(
                    "%s failed (see %s): %s".formatted(subject, console, response));
        }
        return response.substring(2);
    }

    @Override
    public void close() {
        Program.kill(qemu);
    }
}
