package io.berth.ops.backups;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.SecretsFile;
import io.berth.registry.backup.BackupLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options that complete the location of backups. */
public final class LocationOptions {
    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description = "URL of the S3-compatible server (default: AWS).")
    private String endpoint = "";

    @Option(
            names = "--region",
            paramLabel = "REGION",
            defaultValue = "us-east-1",
            description = "Region of the bucket (default: ${DEFAULT-VALUE}).")
    private String region;

    @Option(
            names = "--secrets",
            paramLabel = "FILE",
            description =
                    "File with the bucket's aws_access_key_id and aws_secret_access_key. The variables of AWS clients are not read.")
    private Path secrets;

    public boolean isGiven() {
        return !endpoint.isEmpty() || secrets != null;
    }

    /** A relative path counts from the working directory. */
    public BackupLocation locationOf(final String written) {
        final String text = written.strip();
        final String to =
                text.isEmpty() || text.contains("://")
                        ? text.replaceFirst("/+$", "")
                        : Checks.valid(() -> Path.of(text)).toAbsolutePath().normalize().toString();
        Checks.check(
                !to.matches("(?i)https?://.*"),
                "the location is s3://BUCKET/PREFIX, and the server's URL goes into --endpoint");
        return Checks.valid(
                () ->
                        new BackupLocation(
                                to, endpoint.strip().replaceFirst("/+$", ""), region.strip()));
    }

    public BackupLocation.Login loginFor(final BackupLocation location) {
        if (!location.needsLogin()) {
            Checks.check(
                    secrets == null, "--secrets applies only to a location s3://BUCKET/PREFIX");
            return BackupLocation.Login.NONE;
        }
        Checks.check(
                secrets != null,
                "a bucket needs --secrets FILE, with the lines aws_access_key_id=... and aws_secret_access_key=...");
        final Map<String, String> login = SecretsFile.accessKey(secrets);
        return new BackupLocation.Login(
                login.get(SecretsFile.KEY_ID), login.get(SecretsFile.SECRET_KEY));
    }

    /** Reads a master key that an option names. */
    public static MasterKey masterKeyIn(final Path file) {
        Checks.check(
                Files.exists(file),
                "there is no master key in " + file + ": name your copy with --master-key");
        try {
            return new MasterKeyFile(file).get();
        } catch (final IOException ex) {
            throw new UserError(ex.getMessage(), ex);
        }
    }
}
