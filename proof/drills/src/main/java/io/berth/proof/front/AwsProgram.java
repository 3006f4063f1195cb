package io.berth.proof.front;

import io.berth.aws.Arn;
import io.berth.front.access.AccessKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs an AWS client program in an environment with one endpoint and no real credentials. */
public final class AwsProgram {
    private AwsProgram() {}

    /** Builds the process with {@code home} as its home and working directory. */
    public static ProcessBuilder of(
            final List<String> command, final Path home, final String url, final AccessKey key) {
        final ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment()
                .putAll(
                        Map.of(
                                "HOME",
                                home.toString(),
                                "AWS_ENDPOINT_URL",
                                url,
                                "AWS_ACCESS_KEY_ID",
                                key.id(),
                                "AWS_SECRET_ACCESS_KEY",
                                key.secret(),
                                "AWS_REGION",
                                Arn.DEFAULT_REGION,
                                "AWS_DEFAULT_REGION",
                                Arn.DEFAULT_REGION,
                                "AWS_EC2_METADATA_DISABLED",
                                "true"));
        return builder;
    }
}
