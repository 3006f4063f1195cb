package io.berth.testing;

import java.lang.reflect.Method;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;
import org.opentest4j.TestAbortedException;

/**
 * Prints the name and the reason of each skipped test, for {@code .ci/summarize}. Maven only counts
 * them, and not even that if a class is skipped before its first test. JUnit registers this
 * extension for every test.
 */
public final class SkipReport implements TestWatcher, AfterEachCallback, AfterAllCallback {
    @Override
    public void testDisabled(final ExtensionContext context, final Optional<String> reason) {
        print(context, reason.orElse("it is disabled"));
    }

    @Override
    public void afterEach(final ExtensionContext context) {
        printIfAborted(context);
    }

    @Override
    public void afterAll(final ExtensionContext context) {
        printIfAborted(context);
    }

    private static void printIfAborted(final ExtensionContext context) {
        context.getExecutionException()
                .filter(TestAbortedException.class::isInstance)
                .ifPresent(aborted -> print(context, String.valueOf(aborted.getMessage())));
    }

    private static void print(final ExtensionContext context, final String reason) {
        System.out.println(
                "SKIPPED: %s%s: %s"
                        .formatted(
                                context.getRequiredTestClass().getName(),
                                context.getTestMethod()
                                        .map(Method::getName)
                                        .map("#"::concat)
                                        .orElse(""),
                                reason.replaceFirst("^Assumption failed: ", "")
                                        .replaceAll("\\s+", " ")));
    }
}
