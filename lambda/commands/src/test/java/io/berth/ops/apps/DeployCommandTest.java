package io.berth.ops.apps;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.deploy.Release;
import io.berth.deploy.ReleaseFile;
import io.berth.ops.cli.Output;
import io.berth.ops.code.BuildOptions;
import io.berth.templates.Application;
import io.berth.templates.Inputs;
import io.berth.templates.project.Templates;
import io.berth.testing.Program;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What {@code berth deploy} does before it needs a cluster. */
class DeployCommandTest {
    private String said;

    @TempDir private Path dir;

    private void write(final String runtime, final String more) throws IOException {
        Files.writeString(
                dir.resolve("template.yaml"),
                """
                Transform: AWS::Serverless-2016-10-31
                Resources:
                  Table:
                    Type: AWS::DynamoDB::Table
                  Main:
                    Type: AWS::Serverless::Function
                    Properties: {Runtime: %s, Handler: app.handler, CodeUri: src, %s}
                """
                        .formatted(runtime, more));
    }

    private int deploy(final String option) {
        final Path cluster = dir.resolve("cluster");
        final var output = BERTH.run("deploy --name=app", dir, "--dir=" + cluster, option);
        said = output.text();
        assertFalse(Files.exists(cluster), "no cluster is started");
        return output.code();
    }

    @Test
    void shouldPlanWithoutCodeAndRefuseToDeployWithAMissingValue() throws IOException {
        write(
                "python3.12",
                "Environment: {Variables: {TABLE: !Ref Table}}, Events: {A: {Type: Api, Properties: {Method: get, Path: '/{id}'}}}");
        assertEquals(0, deploy("--dry-run"));
        assertHas(
                said,
                "create  function app-Main",
                "GET /{id}  app-Main  public",
                "template.yaml:3: Table (AWS::DynamoDB::Table)",
                "The plan is not complete");
        assertEquals(2, deploy("--tenant=default"));
        assertHas(
                said,
                "berth: nothing was changed: values are missing; give --parameter Table=VALUE");
    }

    @ParameterizedTest
    @CsvSource({
        "nodejs22.x, src/app.ts, the handler app.ts is TypeScript: build it first",
        "java21, src/pom.xml, 'build it first, with mvn package'",
        "provided.al2023, src/main.go, the code has no executable 'bootstrap'",
        "python3.12, other/app.py, src does not exist"
    })
    void shouldRefuseCodeThatWasNotBuilt(
            final String runtime, final String file, final String remedy) throws IOException {
        write(runtime, "");
        Files.createDirectories(dir.resolve(file).getParent());
        Files.createFile(dir.resolve(file));
        assertEquals(2, deploy("--no-build"));
        assertHas(
                said,
                "berth: nothing was changed: "
                        + dir.resolve("template.yaml")
                        + ":7: function app-Main: ",
                remedy);
    }

    @Test
    void shouldLeaveOutAFunctionWithoutItsImageUnlessItIsTheOnlyOne() throws IOException {
        final String image =
                "  Big: {Type: AWS::Serverless::Function, Properties: {ImageUri: big.tar, Description: !ImportValue other}}";
        write("python3.12", "");
        Files.createFile(Files.createDirectory(dir.resolve("src")).resolve("app.py"));
        Files.writeString(dir.resolve("template.yaml"), image, StandardOpenOption.APPEND);
        assertEquals(0, deploy("--dry-run"));
        assertHas(
                said, "big.tar: no such file", "it can be deployed, but without what is left out");
        Files.writeString(
                dir.resolve("template.yaml"), "Resources:\n" + image.replace("!ImportValue", ""));
        assertEquals(2, deploy("--no-build"));
        assertHas(said, "function app-Big: cannot use the image");
    }

    @Test
    void shouldShowCodeThatIsNotReadyWhileValuesAreMissing() throws IOException {
        write("python3.12", "Environment: {Variables: {TABLE: !Ref Table}}");
        assertEquals(2, deploy("--tenant=default"));
        assertHas(said, "Missing values", "src does not exist");
    }

    @Test
    void shouldReportInADryRunWhatADeploymentRefusesAndWhatWasNotChecked() throws IOException {
        write(
                "python3.12",
                "ReservedConcurrentExecutions: 1, AutoPublishAlias: live, ProvisionedConcurrencyConfig: {ProvisionedConcurrentExecutions: 2}");
        assertEquals(0, deploy("--dry-run"));
        assertHas(
                said,
                "src does not exist",
                "its provisioned concurrency of 2 exceeds its reserved concurrency of 1",
                "Not checked\n  whether the changed functions can start\n  the cluster's names",
                "cannot be deployed as it is");
    }

    @Test
    void shouldSayInADryRunThatNothingCanBeDeployed() throws IOException {
        Files.writeString(
                dir.resolve("template.yaml"), "Resources: {B: {Type: 'AWS::S3::Bucket'}}");
        assertEquals(0, deploy("--dry-run"));
        assertHas(said, "The plan cannot be deployed: the template defines nothing");
    }

    @Test
    void shouldNotCallAPlanCompleteAboveAWarningAboutItsCode() throws IOException {
        write("python3.12", "");
        final Path template = dir.resolve("template.yaml");
        Files.writeString(template, Files.readString(template).replaceFirst("  Table:\n.*\n", ""));
        Files.createFile(Files.createDirectory(dir.resolve("src")).resolve("other.py"));
        assertEquals(0, deploy("--dry-run"));
        assertHas(said, "but its code may not work: see the warnings.\nwarning: ");

        Files.createFile(dir.resolve("src/app.py"));
        assertEquals(0, deploy("--dry-run"));
        assertHas(said, "The plan is complete.");
    }

    @Test
    void shouldStartNoClusterForASettingThatCannotBeApplied() throws IOException {
        write(
                "python3.12",
                "Events: {A: {Type: Api, Properties: {Method: post, Path: /, RequestModel: {Model: m, ValidateBody: true}}}}");
        Files.createFile(Files.createDirectory(dir.resolve("src")).resolve("app.py"));
        assertEquals(1, deploy("--no-build"));
        assertHas(
                said,
                "berth: nothing was changed: "
                        + dir.resolve("template.yaml")
                        + ":7: Main.Events.A.RequestModel: Berth does not validate requests");
    }

    @Test
    void shouldRefuseAStageForASamTemplate() throws IOException {
        write("python3.12", "");
        assertEquals(2, deploy("--stage=prod"));
        assertHas(said, "instead of --stage, give each its own name, such as --name app-prod");

        Files.delete(dir.resolve("template.yaml"));
        Files.writeString(
                dir.resolve("serverless.yml"),
                "service: s\nprovider: {name: aws}\nfunctions: {f: {handler: a.h}}\npackage: {artifact: none.zip}");
        assertEquals(2, deploy("--stage=prod"));
        assertLacks(said, "--stage");
    }

    @Test
    void shouldWarnOfPackagesThatAreNotInstalled() throws IOException {
        write("python3.12", "");
        final Path source = dir.resolve("src");
        Files.createFile(
                Files.createDirectories(source.resolve("typing_extensions-4.0.dist-info"))
                        .resolve("METADATA"));
        Files.createFile(source.resolve("app.py"));
        Files.writeString(
                source.resolve("requirements.txt"),
                "\uFEFFFlask==3\r\n# note\r\n-r more.txt\r\nTyping-Extensions>=4\r\nold; python_version<'3'\r\n");
        final BuildOptions options = CommandLine.populateCommand(new BuildOptions(), "--no-build");
        try (CodePacks packs = new CodePacks(options, new Output(System.out, System.err))) {
            packs.pack(read());
            assertEquals(
                    List.of(
                            source
                                    + "/requirements.txt lists packages that are not installed (flask): if the code needs the build, omit --no-build"),
                    packs.warnings());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--dry-run, 0, 'make build-Main: will be built', false",
        "--no-build, 2, 'or omit --no-build', false",
        "--rebuild, 2, 'make failed with exit code 2', true"
    })
    void shouldRunTheProjectsCodeOnlyToDeployItAndStopAtAFailure(
            final String option, final int exitCode, final String text, final boolean runs)
            throws IOException {
        Program.require("make");
        write("provided.al2023", "");
        final Path trace = dir.resolve("trace");
        Files.writeString(
                Files.createDirectory(dir.resolve("src")).resolve("Makefile"),
                "X := $(shell touch " + trace + ")\nbuild-Main:\n\texit 1\n");

        assertEquals(exitCode, deploy(option));

        assertHas(said, text);
        assertEquals(runs, Files.exists(trace));
    }

    @Test
    void shouldReportCodeAboveTheLimitInADryRun() throws IOException {
        write("python3.12", "");
        try (RandomAccessFile file =
                new RandomAccessFile(
                        Files.createDirectory(dir.resolve("src")).resolve("app.py").toFile(),
                        "rw")) {
            file.setLength(300L << 20);
        }

        assertEquals(0, deploy("--dry-run"));

        assertHas(said, "250 MB when unpacked", "cannot be deployed as it is");
    }

    private Application read() {
        return Templates.read(
                dir.resolve("template.yaml"),
                new Inputs(
                        "default",
                        "app",
                        null,
                        null,
                        Map.of(),
                        Map.of(),
                        label -> "http://" + label + '/'));
    }

    /** Releases are stored in clusters, so renaming a component of their records is a break. */
    @Test
    void shouldReadAndWriteTheStoredFormOfARelease() throws IOException {
        final JsonNode stored =
                ReleaseFile.JSON.readTree(getClass().getResource("release.json").openStream());
        final Release release =
                ReleaseFile.parse(
                                ReleaseFile.bytesOf(
                                        ReleaseFile.JSON.treeToValue(stored, Release.class)))
                        .orElseThrow();
        assertEquals(
                stored, ReleaseFile.JSON.readTree(ReleaseFile.JSON.writeValueAsBytes(release)));
        assertEquals(Optional.empty(), ReleaseFile.parse(new byte[] {1, 2}));
    }

    @ParameterizedTest
    @CsvSource({"orders,true", "returns,false"})
    void shouldRefuseDifferentFiltersOnlyForAMappingThatIsDeclaredTwice(
            final String second, final boolean isRefused) throws IOException {
        final String event =
                "{Type: SQS, Properties: {Queue: 'arn:aws:sqs:us-east-1:000000000000:%s', FilterCriteria: {Filters: [{Pattern: '{\"body\":[\"%s\"]}'}]}}}";
        write(
                "python3.12",
                "Events: {A: %s, B: %s}"
                        .formatted(event.formatted("orders", "a"), event.formatted(second, "b")));
        Files.createFile(Files.createDirectory(dir.resolve("src")).resolve("app.py"));

        deploy("--dry-run");

        assertHas(said, second + " to app-Main");
        assertEquals(isRefused, said.contains("it is declared twice with different filters"), said);
    }

    @ParameterizedTest
    @CsvSource({
        "true, --tenant=default, 2, no cluster is selected in this CI job",
        "true, --dry-run, 0, The plan",
        "true, --dir=.berth, 2, src does not exist",
        "false, --tenant=default, 2, src does not exist"
    })
    void shouldStartALocalClusterInACiJobOnlyOnRequest(
            final String ci, final String option, final int code, final String text)
            throws IOException {
        write("python3.12", "");
        BERTH.inChild(dir, "deploy --name=app", option)
                .in(dir)
                .environment(all -> all.keySet().retainAll(List.of("PATH")))
                .variable("HOME", dir)
                .variable("XDG_CONFIG_HOME", dir)
                .variable("CI", ci)
                .run()
                .exits(code)
                .has(text);
        assertFalse(Files.exists(dir.resolve(".berth")));
    }

    @Test
    void shouldPlanTheOutputOfSamBuildOnlyOnRequest() throws IOException {
        write("python3.12", "");
        Files.createFile(Files.createDirectory(dir.resolve("src")).resolve("app.py"));
        final Path output = Files.createDirectories(dir.resolve(".aws-sam/build"));
        Files.writeString(
                output.resolve("template.yaml"),
                Files.readString(dir.resolve("template.yaml")).replace("Main", "Old"));

        assertEquals(0, deploy("--dry-run"));
        assertHas(said, "function app-Main", "the output of sam build");
        assertHas(
                BERTH.ok(
                        "deploy --name=app --dry-run --no-build --dir",
                        dir.resolve("cluster"),
                        dir),
                "function app-Old");
    }
}
