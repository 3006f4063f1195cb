package io.berth.templates.project;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.document.DocumentException;
import io.berth.templates.Application;
import io.berth.templates.CodeSpec;
import io.berth.templates.Inputs;
import io.berth.templates.Plans;
import io.berth.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectsTest {
    private static final String BUILT = ".aws-sam/build/template.yaml";

    @TempDir Path root;

    private Path write(final String name, final String text, final long modifiedS)
            throws IOException {
        final Path file = root.resolve("My Shop").resolve(name);
        Files.createDirectories(file.getParent());
        return Files.setLastModifiedTime(
                Files.writeString(file, text), FileTime.fromMillis(modifiedS * 1_000));
    }

    private Application read() {
        return Templates.read(Templates.find(root.resolve("My Shop")), Plans.inputs(null));
    }

    @Test
    void shouldPreferTheOutputOfSamBuildUnlessItIsOlder() throws IOException {
        write("template.yml", Plans.FUNCTION, 10);
        final Path built =
                write(
                        BUILT,
                        Plans.FUNCTION
                                + "      CodeUri: Fn\n    Metadata: {BuildMethod: esbuild, SamResourceId: Fn}",
                        20);
        final CodeSpec.Local code = (CodeSpec.Local) read().functions().get(0).code();
        assertEquals(
                List.of("my-shop", built.resolveSibling("Fn"), "none"),
                List.of(read().name(), code.path(), code.build().method()));
        assertTrue(read().isComplete());

        final Path edited = write("template.yml", Plans.FUNCTION, 30);
        assertEquals(List.of(edited), read().files());
        assertEquals(List.of("the output of sam build"), Plans.omitted(read(), false));
    }

    @Test
    void shouldNameTheOutputOfSamBuildAndPassOverItForARebuildOrAStep() throws IOException {
        final Path template = write("template.yml", Plans.FUNCTION, 10);
        final String step =
                "Metadata: {Berth: {BuildCommand: make, BuildDirectory: .., Build: x}}\n";
        final Path built = write(BUILT, step + Plans.FUNCTION, 20);
        assertTrue(read().omissions().get(0).reason().contains("without --no-build"));
        assertNull(read().step());
        assertEquals(template, Templates.find(template.getParent(), true));

        write("template.yml", step + Plans.FUNCTION, 10);
        assertEquals(
                List.of("make", root), List.of(read().step().command(), read().step().directory()));
        assertEquals(List.of("Build"), Plans.omitted(read(), true));

        write("template.yml", Plans.FUNCTION + "    Metadata: {BuildMethod: rust-cargolambda}", 10);
        write(BUILT, Plans.FUNCTION, 20);
        assertEquals(built, Templates.find(template.getParent()));
        assertThrows(DocumentException.class, () -> Templates.find(template.getParent(), true));
    }

    @Test
    void shouldRefuseTheOutdatedOutputOfSamBuildIfBerthCannotBuildTheSources() throws IOException {
        final String function = Plans.FUNCTION + "      CodeUri: src";
        write("template.yml", function + "\n    Metadata: {BuildMethod: rust-cargolambda}", 10);
        final Path built = write(BUILT, function, 20);
        assertEquals(List.of(built), read().files());

        write("src/main.rs", "", 30);
        assertTrue(
                assertThrows(DocumentException.class, this::read)
                        .getMessage()
                        .contains("run 'sam build', and name this file"));
        assertEquals(built, Templates.find(built));
    }

    @ParameterizedTest
    @CsvSource({
        "edit, src/lib/helper.py",
        "edit, src/prompt.md",
        "edit, shared/db.ts",
        "delete, src/lib/helper.py",
        "restore, src/lib/helper.py"
    })
    void shouldIgnoreTheOutputOfSamBuildAfterASourceHasChanged(
            final String change, final String name) throws IOException {
        final String function = Plans.FUNCTION + "      CodeUri: src";
        final Path template = write("template.yml", function, 10);
        final Path source = write(name, "", 10);
        write("src/README.md", "", 30);
        write("src/node_modules/a/index.js", "", 30);
        final Path built = write(BUILT, function, 20);
        write("events/test.json", "", 30);
        assertEquals(List.of(built), read().files());

        // File times advance only with each tick of the kernel's clock.
        final long builtMs = ((FileTime) Files.getAttribute(built, "unix:ctime")).toMillis();
        Eventually.await(
                Duration.ofSeconds(10),
                () -> "a tick has passed",
                () -> System.currentTimeMillis() > builtMs + 20);
        if (change.equals("delete")) {
            Files.delete(source);
        } else {
            write(name, "changed", change.equals("edit") ? 30 : 5);
        }
        assertEquals(List.of(template), read().files());
    }

    @Test
    void shouldTakeTheNameFromSamconfig() throws IOException {
        write("template.yaml", Plans.FUNCTION, 10);
        write(
                "samconfig.toml",
                """
                [default.deploy.parameters]
                stack_name = "orders" # in AWS too
                parameter_overrides = ["Stage=dev"]
                [prod.deploy.parameters]
                stack_name = "other"
                """,
                10);

        assertEquals("orders", read().name());
        assertEquals(List.of(), Plans.omitted(read(), true));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    toml | [default.deploy.parameters];parameter_overrides = 'Mode="a b" Key=/live/key Gone=1'
                    toml | [default.global.parameters];parameter_overrides = ["Mode=a b", "ParameterKey=Key,ParameterValue=/live/key"]
                    toml | [default.deploy.parameters.parameter_overrides];Mode = "a b";Key = "/live/key"
                    yaml | default: {deploy: {parameters: {parameter_overrides: [Mode=a b, Key: /live/key]}}}
                    """)
    void shouldUseTheParameterOverridesOfSamconfigUnlessAValueIsGiven(
            final String suffix, final String config) throws IOException {
        final Path template =
                write(
                        "template.yaml",
                        Plans.FUNCTION
                                + """
                              Environment: {Variables: {MODE: !Ref Mode, KEY: !Ref Key}}
                        Parameters:
                          Mode: {Type: String, Default: test}
                          Key: {Type: 'AWS::SSM::Parameter::Value<String>', Default: /test/key}
                        """,
                        10);
        final Path file = write("samconfig." + suffix, config.replace(";", "\r\n"), 10);

        final Map<String, String> variables = read().functions().get(0).environment();
        assertEquals("a b", variables.get("MODE"));
        assertTrue(variables.get("KEY").contains("live"), variables::toString);
        assertEquals(List.of(), read().omissions());
        assertEquals(List.of(template, file), read().files());
        assertEquals(
                "own",
                Templates.read(template, Plans.inputs(null, "Mode=own"))
                        .functions()
                        .get(0)
                        .environment()
                        .get("MODE"));
    }

    @Test
    void shouldFindTheOnlyStackOfTheCdk() throws IOException {
        write("cdk.out/manifest.json", "{}", 10);
        assertTrue(
                assertThrows(DocumentException.class, this::read)
                        .getMessage()
                        .contains("there is no template.yaml"));

        final Path first = write("cdk.out/A.template.json", "{}", 10);
        assertEquals(first, Templates.find(root.resolve("My Shop")));

        final Path project = write("cdk.json", "{}", 10).getParent();
        assertTrue(
                assertThrows(DocumentException.class, () -> Templates.find(project, true))
                        .getMessage()
                        .endsWith("run 'cdk synth', and name " + first));
        assertEquals(first, Templates.find(first.getParent(), true));

        write("cdk.out/B.template.json", "{}", 10);
        assertTrue(
                assertThrows(DocumentException.class, this::read)
                        .getMessage()
                        .endsWith("name one of A.template.json, B.template.json"));
    }

    @Test
    void shouldGiveEachTemplateOfOneDirectoryANameOfItsOwn() throws IOException {
        final Path other = write("billing.yaml", Plans.FUNCTION, 10);
        assertEquals("my-shop-billing", Templates.read(other, Plans.inputs(null)).name());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[default]\ndeploy.parameters.\"stack_name\" = 'orders'",
                "\ufeff[default.global.parameters]\r\nstack_name = \"orders\"\r\n"
            })
    void shouldFindTheNameInOtherFormsOfSamconfig(final String text) throws IOException {
        write("template.yaml", Plans.FUNCTION, 10);
        write("samconfig.toml", text, 10);
        assertEquals("orders", read().name());
    }

    @Test
    void shouldTakeTheRegionFromSamconfigUnlessOneIsGiven() throws IOException {
        final Path template =
                write("template.yaml", Plans.FUNCTION + "      Description: !Ref AWS::Region", 10);
        write("samconfig.toml", "[default.global.parameters]\nregion = 'eu-west-1'", 10);
        final Inputs given =
                new Inputs("acme", null, null, "sa-east-1", Map.of(), Map.of(), label -> label);

        assertEquals("eu-west-1", read().functions().get(0).region());
        assertEquals("eu-west-1", read().functions().get(0).description());
        assertEquals("sa-east-1", Templates.read(template, given).functions().get(0).region());
    }

    @Test
    void shouldReportARegionThatIsNotAName() throws IOException {
        write("template.yaml", Plans.FUNCTION, 10);
        write("samconfig.toml", "[default.deploy.parameters]\nregion = '<your region>'", 10);

        assertEquals("us-east-1", read().functions().get(0).region());
        assertEquals(List.of("the region"), Plans.omitted(read(), true));
    }

    @Test
    void shouldRefuseASamconfigWhoseParametersCannotBeRead() throws IOException {
        write("template.yaml", Plans.FUNCTION, 10);
        write("samconfig.toml", "[default.deploy.parameters]\nregion =\u00a0'eu-west-1'", 10);
        assertHas(
                assertThrows(DocumentException.class, this::read).getMessage(),
                "samconfig.toml:2: this is not valid TOML");

        write(
                "samconfig.toml",
                "[default.deploy.parameters]\nparameter_overrides = 'file://values.yaml'",
                10);
        assertHas(
                assertThrows(DocumentException.class, this::read).getMessage(),
                "samconfig.toml:2: parameter_overrides: a parameter must have the form NAME=VALUE");
    }

    @Test
    void shouldNotAdviseAnotherApplicationNameForALongServerlessName() throws IOException {
        write(
                "serverless.yml",
                "service: %s\nprovider: {name: aws}\nfunctions: {f: {handler: a.b}}"
                        .formatted("s".repeat(60)),
                10);

        final String message = assertThrows(DocumentException.class, this::read).getMessage();
        assertTrue(message.endsWith("give the function a shorter 'name'"), message);
    }
}
