package io.berth.ops.layers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Installs the AWS SDK for Node with npm. */
public final class NodeSdk {
    /** Version 3 has a package for each of over 400 services, so these are the usual ones. */
    public static final List<String> PACKAGES =
            Stream.of(
                            "client-apigatewaymanagementapi",
                            "client-bedrock-runtime",
                            "client-cloudwatch",
                            "client-cloudwatch-logs",
                            "client-cognito-identity-provider",
                            "client-dynamodb",
                            "client-dynamodb-streams",
                            "client-eventbridge",
                            "client-firehose",
                            "client-kinesis",
                            "client-kms",
                            "client-lambda",
                            "client-s3",
                            "client-scheduler",
                            "client-secrets-manager",
                            "client-ses",
                            "client-sesv2",
                            "client-sfn",
                            "client-sns",
                            "client-sqs",
                            "client-ssm",
                            "client-sts",
                            "credential-providers",
                            "lib-dynamodb",
                            "lib-storage",
                            "s3-presigned-post",
                            "s3-request-presigner",
                            "util-dynamodb")
                    .map("@aws-sdk/"::concat)
                    .toList();

    private NodeSdk() {}

    /** Installs version 3 and further packages into a new directory. */
    public static void install(final Path node, final Path project, final List<String> further)
            throws IOException {
        final List<String> usual =
                PACKAGES.stream()
                        .filter(
                                name ->
                                        further.stream()
                                                .noneMatch(own -> own.startsWith(name + "@")))
                        .toList();
        npm(node, project).with(usual).with(further).run("");
    }

    /** Installs version 2 into a new directory. */
    public static void installOld(final Path node, final Path project) throws IOException {
        npm(node, project).with(List.of("--ignore-scripts", "aws-sdk@2")).run("");
    }

    /** The interpreter's own npm chooses versions that support it. */
    private static Installer npm(final Path node, final Path project) throws IOException {
        final Path beside = node.resolveSibling("npm");
        final boolean hasOwn = Files.exists(beside) && Files.isSymbolicLink(beside);
        return new Installer(hasOwn ? List.of(node, beside) : List.of("npm"))
                .set(
                        "PATH",
                        node.getParent()
                                + ":"
                                + System.getenv().getOrDefault("PATH", "/usr/bin:/bin"))
                .with(
                        List.of(
                                "install",
                                "--no-audit",
                                "--no-fund",
                                "--loglevel=error",
                                "--prefix",
                                Files.createDirectory(project)));
    }
}
