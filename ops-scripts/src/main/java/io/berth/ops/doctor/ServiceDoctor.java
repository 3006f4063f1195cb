package io.berth.ops.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.berth.errors.Errors;
import io.berth.ops.install.ServiceUser;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Runs the checks of an installed service as its user, since root passes checks that it fails. */
public final class ServiceDoctor {
    private static final String MAIN_CLASS = "io.berth.ops.BerthCommand";
    private static final String CHECK = "service user";
    private static final int INVALID_SETTINGS = 2;

    private ServiceDoctor() {}

    /**
     * Returns the findings for a settings file.
     *
     * @param state a directory that the service creates, whose owner shows who has run it.
     * @param asThisUser runs the checks in this process.
     * @param options further options for {@code berth doctor}.
     */
    public static List<Finding> examine(
            final Path config,
            final Path state,
            final Supplier<List<Finding>> asThisUser,
            final List<String> options) {
        final Path file = config.toAbsolutePath().normalize();
        String obstacle;
        try {
            if (!file.startsWith(ServiceUser.SETTINGS)
                    || !ServiceUser.ofThisHost(warning -> {}).isAvailable()) {
                return asThisUser.get();
            }
            if (!ServiceUser.belongsToRoot(state)) {
                return asServiceUser(file, options);
            }
            obstacle = state + " belongs to root";
        } catch (final IOException problem) {
            obstacle = Errors.reason(problem);
        }
        final List<Finding> findings = new ArrayList<>(asThisUser.get());
        findings.add(
                Finding.warning(
                                "the checks ran as root, and the service may not work as the user berth: "
                                        + obstacle,
                                "",
                                "")
                        .of(CHECK));
        return findings;
    }

    private static List<Finding> asServiceUser(final Path file, final List<String> options)
            throws IOException {
        // In a new session, the service's user cannot type into root's terminal.
        final List<String> command =
                new ArrayList<>(
                        List.of(
                                "sh",
                                "-c",
                                "exec setsid setpriv --reuid $0 --regid $(id -g $0) --init-groups --no-new-privs \"$@\"",
                                ServiceUser.NAME,
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString()));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN_CLASS));
        command.addAll(List.of("doctor", "--json=-", "--config", file.toString()));
        command.addAll(options);
        final Path errors = Files.createTempFile("berth-doctor", ".log");
        try {
            final ProcessBuilder builder =
                    new ProcessBuilder(command)
                            .directory(new File("/"))
                            .redirectError(errors.toFile());
            // The service's user could read any secrets in root's environment.
            builder.environment()
                    .keySet()
                    .removeIf(name -> !name.matches("PATH|LANG|LC_.*|BERTH_.*"));
            final Process doctor = builder.start();
            final byte[] report = doctor.getInputStream().readAllBytes();
            final int exitCode = doctor.onExit().join().exitValue();
            final String reason =
                    new String(Files.readAllBytes(errors), UTF_8).strip().replaceAll("\\s+", " ");
            if (exitCode == INVALID_SETTINGS) {
                return List.of(
                        Finding.fail(reason, "settings and keys that the user berth can read", "")
                                .of(CHECK));
            }
            if (report.length == 0) {
                throw new IOException(reason);
            }
            return parse(report);
        } finally {
            Files.delete(errors);
        }
    }

    private static List<Finding> parse(final byte[] report) throws IOException {
        final ObjectMapper json =
                JsonMapper.builder().enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS).build();
        final List<Finding> findings =
                new ArrayList<>(
                        List.of(
                                json.readerFor(Finding[].class)
                                        .at("/findings")
                                        .<Finding[]>readValue(report)));
        findings.add(Finding.ok("the checks ran as the user berth").of(CHECK));
        return findings;
    }
}
