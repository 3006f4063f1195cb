package io.berth.templates.serverless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.templates.Application;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VariablesTest {
    private static final String CUSTOM =
            """
            custom:
              names: {dev: small, prod: large}
              list: [zero, one]
              all: ${file(conf/all.yml)}
              db: ${ssm:/aws/reference/secretsmanager/db}
              unused: ${ssm:/unused}-${env:UNSET}-${vault:key}
            params:
              default: {colour: grey, size: 1}
              dev: {colour: 'blue-${sls:stage}'}
            """;

    private Project project;

    @BeforeEach
    void create(@TempDir final Path directory) {
        project = new Project(directory);
        project.write("conf/all.yml", "a: ${self:custom.all.b}-x\nb: ${self:service}\n");
        project.write("conf/dev.json", "\uFEFF{\r\n\t\"db\": {\"port\": 5432}}");
        project.write("key.pem", "text");
        project.write("conf.js", "module.exports = {a: 1};");
        project.environment.putAll(Map.of("SET", "set", "EMPTY", "", "FLAG", "1"));
    }

    private static String service(final String value) {
        return "functions:\n  f:\n    handler: a.b\n    environment:\n      V: "
                + value
                + "\n"
                + CUSTOM;
    }

    private static String valueIn(final Application application) {
        assertEquals(List.of(), Project.missing(application));
        return application.functions().get(0).environment().get("V");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            ${self:service}-${sls:stage}.${aws:region}:${aws:accountId} | shop-dev.us-east-1:000000000000
            ${self:custom.names.${opt:stage, self:provider.stage}}      | small
            ${self:custom.list.1}                                       | one
            ${self:custom.all.a}                                        | shop-x
            ${file(./conf/${sls:stage}.json):db.port}                   | 5432
            ${file(key.pem)}                                            | text
            ${file(absent.js):a, file(conf/all.yml):c, 7}               | 7
            ${env:SET, 'other'}/${env:EMPTY, 'other'}/${env:UNSET, ''}. | set//.
            ${opt:none, '${self:service}, }'}                           | shop, }
            ${opt:none, ${env:UNSET, "a\\"b"}}                          | a"b
            ${param:colour}${param:size}                                | blue-dev1
            ${strToBool(${env:FLAG})}                                   | true
            ${ssm:/a, cf:stack.b, s3:bucket/c, 'fallback'}              | fallback
            \\${self:service} ${AWS::Region} ${a.b} $x                  | ${self:service} ${AWS::Region} ${a.b} $x
            !Sub ${self:service}-${AWS::Region}                         | shop-us-east-1
            ${ssm:/shop/${sls:stage}/key}                               | {{berth-secret:/shop/dev/key}}
            a:${ssm(eu-west-1):b~true}@${param:size}                    | a:{{berth-secret:b}}@1
            !Sub ${ssm:a}-${AWS::Region}                                | {{berth-secret:a}}-us-east-1
            ${self:custom.db.user}                                      | {{berth-secret:db:user}}
            ${env:UNSET, null}                                          |
            """)
    void shouldResolveAVariable(final String written, final String expected) {
        assertEquals(expected, valueIn(project.read("", service(written))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            ${ssm:/${sls:stage}/keys~split}   | ssm:/dev/keys~split
            ${cf(eu-west-1):other.Url}        | cf(eu-west-1):other.Url
            ${file(conf.js):a, 'not used'}    | file(conf.js):a
            ${file(secrets.yml):KEY}          | file(secrets.yml):KEY
            ${env:UNSET}                      | env:UNSET
            ${param:other}                    | other
            ${self:custom.typo}               | self:custom.typo
            ${vault:key, 'not used'}          | vault:key
            !Sub ${s3:bucket/key}             | s3:bucket/key
            """)
    void shouldAskForAValueThatItCannotKnow(final String written, final String name) {
        final Application without = project.read("", service(written));
        assertEquals(List.of(name), Project.missing(without));
        assertEquals(7, without.missing().get(0).position().line());
        project.parameters.put(name, "given");
        final Application with = project.read("", service(written));
        assertEquals("given", valueIn(with));
        assertEquals(List.of(), with.omissions());
    }

    @Test
    void shouldPreferAParameterToASecretAndASecretToAFallback() {
        project.secrets.add("a");
        assertEquals(
                "{{berth-secret:a}}", valueIn(project.read("", service("${ssm:a, 'fallback'}"))));
        project.parameters.put("ssm:a", "given");
        assertEquals("given", valueIn(project.read("", service("${ssm:a}"))));
    }

    @Test
    void shouldAskOnlyForWhatNoSecretCanReplace() {
        assertEquals(
                List.of("env:UNSET"),
                Project.missing(project.read("", service("${ssm:a}${env:UNSET}"))));
        assertEquals(
                List.of("ssm:a"), Project.missing(project.read("", service("!Base64 ${ssm:a}"))));
        assertEquals(
                List.of("ssm:a"),
                Project.missing(project.read("timeout: '${ssm:a}'", service("${ssm:a}"))));
    }

    @Test
    void shouldAskOnlyForTheKeysOfAnAbsentFileThatAreUsed() {
        final String service =
                service("${self:custom.secrets.A}")
                        .replace("custom:\n", "custom:\n  secrets: ${file(secrets.yml)}\n");
        assertEquals(List.of("file(secrets.yml):A"), Project.missing(project.read("", service)));
        project.parameters.put("file(secrets.yml)", "{\"A\": \"whole\"}");
        assertEquals("whole", valueIn(project.read("", service)));
    }

    @Test
    void shouldAskForAValueThatDecidesWhatExists() {
        final Application application =
                project.read(
                        "stage: '${opt:stage}'",
                        """
                functions:
                  a: ${file(a.yml)}
                  b: {handler: a.b, events: '${file(conf.js):events}'}
                  c: {handler: a.b, events: [{http: 'GET ${env:UNSET}'}]}
                resources: ['${file(resources.yml)}']
                """);
        assertEquals(
                List.of(
                        "env:UNSET",
                        "file(a.yml)",
                        "file(conf.js):events",
                        "file(resources.yml)",
                        "opt:stage"),
                Project.missing(application));
    }

    @Test
    void shouldTakeTheStageAndParametersFromTheUser() {
        project.stage = "prod";
        project.parameters.putAll(Map.of("size", "9", "tier", "gold"));
        final Application application =
                project.read(
                        "stage: test",
                        service(
                                "${param:colour}${param:size} ${opt:tier} ${sls:stage} ${self:provider.stage}"));
        assertEquals(
                "shop-prod: grey9 gold prod test",
                application.name() + ": " + valueIn(application));
    }

    @Test
    void shouldReadTheDotenvFileOfTheStageOnlyIfAskedTo() {
        project.write(".env", "A=general\nB=general\n");
        final Path ofStage = project.write(".env.dev", "A=${Z}-$SET\r\nZ=dev\r\nSET=file\r\n");
        final String service = service("${env:A, 'none'} ${env:B, 'none'}");
        assertEquals("none none", valueIn(project.read("", service)));
        assertEquals(
                "dev-set general", valueIn(project.read("", "frameworkVersion: '4'\n" + service)));
        final Application application = project.read("", "useDotenv: true\n" + service);
        assertEquals("dev-set none", valueIn(application));
        assertEquals(
                List.of(
                        ofStage.resolveSibling("serverless.yml"),
                        ofStage,
                        ofStage.resolveSibling("conf/all.yml")),
                application.files());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            ${self:functions.f.environment.V} | this value depends on itself through its variables
            ${self:functions}                 | this value depends on itself through its variables
            ${self:service                    | a variable lacks its closing }
            ${opt:stage, ‘dev’}               | a variable's fallback must be another source, or text in straight quotes as in ${opt:stage, 'dev'}
            a${self:custom.names}             | a variable inside text must be text or a number, but this one is a list or a map
            ${strToBool(maybe)}               | strToBool takes true, false, 1 or 0
            """)
    void shouldNameTheLineOfABadVariable(final String written, final String cause) {
        assertEquals("serverless.yml:7: " + cause, project.refusal("", service(written)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            40   | '${self:custom.@}${self:custom.@}'     | expand to more than
            40   | ['${self:custom.@}', '${self:custom.@}'] | references in full
            5000 | '${self:custom.@}'                     | levels deep
            """)
    void shouldRefuseVariablesThatExpandWithoutBound(
            final int count, final String form, final String cause) {
        final StringBuilder custom = new StringBuilder("custom:\n");
        for (int i = 0; i < count; i++) {
            custom.append("  v%s: %s\n".formatted(i, form.replace("@", "v" + (i + 1))));
        }
        final String message = project.refusal("", custom + "  v" + count + ": end\n");
        assertTrue(message.contains(cause), message);
    }

    @Test
    void shouldRefuseWhatIsTooLongOrEndless() {
        assertEquals(
                "serverless.yml:7: variables are nested more than 20 levels deep",
                project.refusal("", service("${self:".repeat(10_000) + "a")));
        assertTrue(
                project.refusal("", service("${ssm:" + "a".repeat(1_001) + "}"))
                        .contains("at most 1000 characters"));
        assertTrue(
                project.refusal("", "plugins: [" + "a,".repeat(1_001) + "]")
                        .contains("at most 1000 items"));
        project.write(".env", "A=$B\nB=$A\n");
        assertTrue(project.refusal("", "useDotenv: true").contains("depends on itself"));
    }

    @Test
    void shouldReadDotenvAsTheFrameworkDoesAndReportWhatItDrops() {
        project.write(
                ".env",
                "A=\"pa\\$sword9\"\nB=\"C:\\temp\"\nC=ab#cd\nD=`a\nb` # note\nstray\nE=pa$sword9");
        final Application application =
                project.read(
                        "",
                        "useDotenv: true\n"
                                + service("${env:A} ${env:B} ${env:C} ${env:D} ${env:E}"));
        assertEquals("pa$sword9 C:\\temp ab a\nb pa", valueIn(application));
        assertEquals(
                List.of("3 the end of C", "6 this line", "7 a part of E"),
                Project.omissions(application, false));
    }
}
