package io.berth.templates;

import io.berth.manifest.SecretReference;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the secret that stands for a value in Systems Manager or Secrets Manager. */
public final class AwsSecrets {
    /** The path under which Systems Manager shows the secrets of Secrets Manager. */
    private static final String SECRETS_MANAGER = "/aws/reference/secretsmanager/";

    private static final Pattern PARAMETER =
            Pattern.compile(
                    "(?:arn:[\\w-]+:ssm:[\\w-]*:\\d*:parameter)?(?:"
                            + SECRETS_MANAGER
                            + ")?([^:]+)(?::\\d+)?");

    /** Berth keeps only the current value, so another stage or a version's ID does not match. */
    private static final Pattern SECRET =
            Pattern.compile(
                    "secretsmanager:(?:arn:[\\w-]+:secretsmanager:[\\w-]*:\\d*:secret:)?([^:]+)(?::(?:SecretString)?(?::([^:]*)(?::(?:AWSCURRENT)?:?)?)?)?");

    private AwsSecrets() {}

    /** Takes the name or ARN of a parameter. The number of a version is ignored. */
    public static Optional<SecretReference> ofParameter(final String name) {
        final Matcher parts = PARAMETER.matcher(name.strip());
        return parts.matches() ? of(parts.group(1), "") : Optional.empty();
    }

    /** Takes what follows {@code resolve:} in a dynamic reference. */
    public static Optional<SecretReference> ofDynamic(final String reference) {
        if (reference.startsWith("ssm:") || reference.startsWith("ssm-secure:")) {
            return ofParameter(reference.substring(reference.indexOf(':') + 1));
        }
        final Matcher parts = SECRET.matcher(reference);
        return parts.matches()
                ? of(parts.group(1), Objects.toString(parts.group(2), ""))
                : Optional.empty();
    }

    /** Returns nothing if no secret can have this name or key. */
    public static Optional<SecretReference> of(final String name, final String key) {
        return SecretReference.isValid(name, key)
                ? Optional.of(new SecretReference(name, key))
                : Optional.empty();
    }
}
