package io.berth.templates.serverless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.document.DocumentException;
import io.berth.templates.Application;
import io.berth.templates.BuildSettings;
import io.berth.templates.CodeSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each setting of a plugin that Berth replaces is applied or reported. */
class PluginSettingsTest {
    @TempDir Path directory;
    private Project project;

    @BeforeEach
    void create() {
        project = new Project(directory);
    }

    private Application python(final String settings, final String rest) {
        return project.read(
                "runtime: python3.12",
                "plugins: [serverless-python-requirements]\ncustom: {pythonRequirements: {%s}}\n%s"
                        .formatted(settings, rest));
    }

    private static CodeSpec.Local codeOf(final Application application, final int function) {
        return (CodeSpec.Local) application.functions().get(function).code();
    }

    @Test
    void shouldPackAModuleWithThePatternsThatReachIntoIt() {
        project.write("own/rates.py", "");
        final Application application =
                python(
                        "vendor: ./own",
                        """
            package:
              individually: true
              patterns: ['!**/*.md', '!other/**', '!{src,lib}/orders/tests/**', '!*/*/*.log', '!*.txt']
            functions: {f: {handler: app.handler, module: src/orders}}
            """);

        final CodeSpec.Local code = codeOf(application, 0);
        assertEquals(directory.resolve("src/orders"), code.path());
        assertEquals(List.of("!**/*.md", "!tests/**", "!*.log"), code.rules().patterns());
        assertEquals("./../../own", code.build().options().get(BuildSettings.VENDORS));
        assertTrue(application.isComplete());
    }

    @Test
    void shouldPutThePackagesInTheLayerUnlessAParameterReplacesIt() {
        final String functions =
                """
            functions:
              a: {handler: app.handler, layers: [{Ref: PythonRequirementsLambdaLayer}]}
              b: {handler: app.handler}
            """;
        final Application application = python("layer: true", functions);
        assertTrue(application.isComplete());
        assertEquals("shop-dev-python-requirements", application.layers().get(0).name());
        assertEquals(List.of("python3.12"), application.layers().get(0).runtimes());
        assertEquals(
                Map.of(BuildSettings.NO_PACKAGES, ""), codeOf(application, 0).build().options());
        assertTrue(codeOf(application, 1).build().options().containsKey(BuildSettings.EXPORTERS));

        project.parameters.put("PythonRequirementsLambdaLayer", "none");
        final Application former = python("layer: true", functions);
        assertEquals(List.of(), former.missing());
        assertEquals(List.of(), former.layers());
        assertEquals(codeOf(former, 1).build().options(), codeOf(former, 0).build().options());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "pipCmdExtraArgs: [--no-deps]|custom.pythonRequirements.pipCmdExtraArgs|true",
                "vendr: ./own|custom.pythonRequirements.vendr|true",
                "vendor: ./gone|vendor|true",
                "poetryWithGroups: [a;b]|an item of poetryWithGroups|true",
                "dockerizePip: non-linux|custom.pythonRequirements.dockerizePip|false",
                "noDeploy: [boto3]|custom.pythonRequirements.noDeploy|false",
                "layer: true|custom.pythonRequirements.layer|false"
            })
    void shouldReportASettingOfPythonThatIsNotApplied(
            final String setting, final String subject, final boolean matters) {
        final Application application = python(setting, "functions: {f: {handler: app.handler}}");

        assertTrue(
                Project.omissions(application, matters).contains("4 " + subject),
                application.omissions()::toString);
    }

    @Test
    void shouldReportASettingOfEsbuildThatIsNotApplied() {
        final Application application =
                project.read(
                        "runtime: nodejs20.x",
                        """
            plugins: [serverless-esbuild]
            custom: {esbuild: {minify: true, concurrency: 2, mangleProps: _$}}
            functions: {f: {handler: app.handler}}
            """);

        assertEquals(List.of("4 esbuild's mangleProps"), Project.omissions(application, true));
        assertTrue(Project.omissions(application, false).contains("4 esbuild's concurrency"));
    }

    @Test
    void shouldPassOverThePackagedZipForARebuild() {
        final String functions = "functions: {f: {handler: app.handler}}";
        final Path zip = project.write(".serverless/shop.zip", "");
        assertTrue(zip.toFile().setLastModified(System.currentTimeMillis() + 600_000));
        assertEquals(zip, codeOf(python("", functions), 0).path());
        assertTrue(python("", functions).omissions().toString().contains("--no-build"));

        project.rebuilds = true;
        assertEquals(directory, codeOf(python("", functions), 0).path());
    }

    @Test
    void shouldRefuseAnOutdatedZipOfAPluginThatBerthCannotReplace() {
        final String service =
                "plugins: [serverless-rust]\nfunctions: {f: {handler: f, runtime: provided.al2}}";
        final Path zip = project.write(".serverless/shop.zip", "");
        assertTrue(zip.toFile().setLastModified(System.currentTimeMillis() + 600_000));
        assertEquals(zip, codeOf(project.read("", service), 0).path());

        project.rebuilds = true;
        assertThrows(DocumentException.class, () -> project.read("", service));
        assertFalse(
                project.read("", "plugins: [serverless-webpack]\nfunctions: {f: {handler: f.h}}")
                        .isComplete());

        project.rebuilds = false;
        assertTrue(zip.toFile().setLastModified(0));
        assertTrue(
                assertThrows(DocumentException.class, () -> project.read("", service))
                        .getMessage()
                        .contains("cannot run serverless-rust: run 'serverless package'"));
    }
}
