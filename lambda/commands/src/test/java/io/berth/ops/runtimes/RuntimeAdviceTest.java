package io.berth.ops.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import io.berth.requests.RuntimeInventory;
import io.berth.requests.RuntimeInventory.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuntimeAdviceTest {
    private static final List<Entry> INTERPRETERS =
            List.of(
                    new Entry("python3.11", true, false, List.of()),
                    new Entry("python3.13", false, true, List.of("boto3")),
                    new Entry("nodejs18.x", true, false, List.of()),
                    new Entry("nodejs22.x", false, true, List.of("@aws-sdk/client-s3")));

    @TempDir private Path directory;

    private static RuntimeAdvice advice(final boolean isComplete) {
        return new RuntimeAdvice(
                () -> new RuntimeInventory(INTERPRETERS, isComplete, List.of(), false),
                "workers lack");
    }

    private Archive zip(final String... namesAndTexts) throws IOException {
        final Path tree = Files.createTempDirectory(directory, "code");
        for (int at = 0; at < namesAndTexts.length; at += 2) {
            final Path file = tree.resolve(namesAndTexts[at]);
            Files.createDirectories(file.getParent());
            Files.writeString(file, namesAndTexts[at + 1]);
        }
        return new SourceTree(tree).pack(Path.of(tree + ".zip"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
        python3.14 | a.py | pass | python3.14 | python3.14
        java21 | A.class | x | java21 | java21
        ruby3.4 | a.rb | x | |
        python3.11 | a.py | import os, boto3 | boto3 for python3.11 | python3.11
        python | lib/a.py | from botocore.config import Config | boto3 for python3.11 | python3.11
        python3.11 | a.py | \uFEFFimport boto3 | boto3 for python3.11 | python3.11
        python3.13 | a.py | import boto3 | |
        python3.11 | a.py | import boto3_helper # import boto3 | |
        python3.11 | tests/a.py | import boto3 | |
        node | a.js | require("@aws-sdk/client-s3") | @aws-sdk/client-s3 for nodejs18.x | nodejs18.x
        nodejs22.x | a.mjs | import {S3} from '@aws-sdk/client-s3' | |
        nodejs22.x | a.mjs | import{A}from"@aws-sdk/client-ecs" | @aws-sdk/client-ecs for nodejs22.x | nodejs22.x --package @aws-sdk/client-ecs
        nodejs22.x | a.js | require('aws-sdk/clients/s3') | aws-sdk for nodejs22.x | nodejs22.x --package aws-sdk
        nodejs14.x | a.js | require('aws-sdk') | nodejs18.x | nodejs18.x
        nodejs18.x | node_modules/x/a.js | require('aws-sdk') | |
        """)
    void shouldPrintTheCommandThatInstallsWhatIsMissing(
            final String runtime,
            final String file,
            final String text,
            final String lack,
            final String arguments)
            throws IOException {
        final RuntimeAdvice advice = advice(true);

        advice.check("f", runtime, List.of(zip(file, text)));

        assertEquals(
                lack == null
                        ? List.of()
                        : List.of(
                                "workers lack %s (needed by f): run 'berth runtimes install %s' on each worker's host"
                                        .formatted(lack, arguments)),
                advice.warnings());
    }

    @Test
    void shouldNotWarnIfTheCodeOrALayerHasTheSdkOrOnlyAPackageImportsIt() throws IOException {
        final RuntimeAdvice advice = advice(true);

        advice.check(
                "own", "python3.11", List.of(zip("a.py", "import boto3", "boto3/__init__.py", "")));
        advice.check(
                "layer",
                "nodejs18.x",
                List.of(
                        zip("a.js", "require('aws-sdk')"),
                        zip("nodejs/node_modules/aws-sdk/index.js", "")));
        advice.check(
                "optional",
                "python3.11",
                List.of(
                        zip(
                                "sentry/aws.py",
                                "import boto3",
                                "sentry-2.dist-info/RECORD",
                                "sentry/aws.py,,")));

        assertEquals(List.of(), advice.warnings());
    }

    @Test
    void shouldNameAVersionOnceAndOnlyIfAllWorkersHaveResponded() {
        final RuntimeAdvice sure = advice(true);
        final RuntimeAdvice unsure = advice(false);

        for (final String function : List.of("a", "b", "c", "d", "e")) {
            sure.check(function, "nodejs24.x", List.of());
            unsure.check(function, "nodejs24.x", List.of());
        }

        assertEquals(
                List.of(
                        "workers lack nodejs24.x (needed by a, b, c and 2 more): run 'berth runtimes install nodejs24.x' on each worker's host"),
                sure.warnings());
        assertEquals(List.of(), unsure.warnings());
    }

    @Test
    void shouldLeaveAMissingVersionToTheDeploymentThatWarnsOfIt() throws IOException {
        final RuntimeAdvice advice = advice(true);
        advice.checkImports("plain", "nodejs24.x", List.of(zip("a.js", "")));
        assertEquals(List.of(), advice.warnings());

        advice.checkImports("f", "python3.11", List.of(zip("a.py", "import boto3")));
        assertEquals(
                List.of(
                        "workers lack boto3 for python3.11 (needed by f): run 'berth runtimes install python3.11' on each worker's host"),
                advice.warnings());
    }
}
