package io.berth.worker.process;

import io.berth.aws.Arn;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.SandboxSpec;

/**
 * Gives the ARN under which a function sees itself called. Callers do not know the function's
 * region. Immutable.
 */
final class InvokedArns {
    static final InvokedArns DEFAULT = new InvokedArns(Arn.DEFAULT_REGION);

    private static final String BEFORE_NAME = ":function:";

    private final String prefix;
    private final boolean keepsCallersRegion;

    InvokedArns(final String region) {
        prefix = Arn.ofFunction(region, "");
        keepsCallersRegion = region.equals(Arn.DEFAULT_REGION);
    }

    String of(final SandboxSpec spec, final Run run) {
        final String given = run.attributes().invokedArn();
        if (given.isBlank()) {
            return prefix + spec.name();
        }
        if (keepsCallersRegion || given.startsWith(prefix)) {
            return given;
        }
        final int at = given.indexOf(BEFORE_NAME);
        return at < 0 ? given : prefix + given.substring(at + BEFORE_NAME.length());
    }
}
