package io.berth.registry.backup;

import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Where backups go. The constructor throws {@link IllegalArgumentException} with the remedy.
 *
 * @param to {@code s3://BUCKET/PREFIX}, or the absolute path of a directory.
 * @param endpoint the URL of an S3-compatible server, or an empty string for AWS.
 */
public record BackupLocation(String to, String endpoint, String region) {
    private static final Pattern IN_S3 =
            Pattern.compile("(?i:s3)://([\\w.-]{1,255})(?:/+((?:[\\w.=+@-]+/*){0,20}+))?");

    /** The access key for a bucket. Both parts are empty for a directory. */
    public record Login(String id, String secret) {
        public static final Login NONE = new Login("", "");

        @Override
        public String toString() {
            return id;
        }
    }

    public BackupLocation {
        if (!IN_S3.matcher(to).matches() && !to.startsWith("/") || to.length() > 1_000) {
            throw new IllegalArgumentException(
                    "a location is s3://BUCKET/PREFIX, of letters, digits and '._-', or the absolute path of a directory");
        }
        if (!endpoint.isEmpty()
                && (to.startsWith("/")
                        || !endpoint.matches(
                                "https?://[\\w.\\[\\]:-]{1,255}(/[\\w./-]{0,255})?"))) {
            throw new IllegalArgumentException(
                    "--endpoint is a URL such as https://s3.example.com, and applies only to a location s3://BUCKET/PREFIX");
        }
        if (!region.matches("[\\w-]{1,64}")) {
            throw new IllegalArgumentException("--region is a name such as us-east-1");
        }
    }

    public boolean needsLogin() {
        return IN_S3.matcher(to).matches();
    }

    String bucket() {
        return IN_S3.matcher(to).replaceFirst("$1");
    }

    /** Returns an empty string, or parts that each end in one slash. */
    String prefix() {
        return (IN_S3.matcher(to).replaceFirst("$2") + '/')
                .replaceAll("/+", "/")
                .replaceFirst("^/", "");
    }

    ObjectStore open(final Login login) {
        return needsLogin() ? new S3Objects(this, login) : new DirectoryObjects(Path.of(to));
    }

    @Override
    public String toString() {
        return to + (endpoint.isEmpty() ? "" : " at " + endpoint);
    }
}
