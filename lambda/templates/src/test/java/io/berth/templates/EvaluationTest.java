package io.berth.templates;

import static io.berth.templates.Plans.FUNCTION;
import static io.berth.templates.Plans.error;
import static io.berth.templates.Plans.missing;
import static io.berth.templates.Plans.omitted;
import static io.berth.templates.Plans.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvaluationTest {
    private static final String HEAD =
            """
            Parameters:
              Stage: {Type: String, Default: dev, AllowedValues: [dev, prod]}
              Names: {Type: CommaDelimitedList, Default: "a, b"}
              Size: {Type: Number, MinValue: 128}
              Stored: {Type: "AWS::SSM::Parameter::Value<String>", Default: /shop/key}
            Mappings:
              ByStage: {dev: {Level: debug}}
            Conditions:
              IsProd: !Equals [!Ref Stage, prod]
              IsLarge: !Equals [!Ref Size, 1024]
              IsLargeProd: !And [!Condition IsLarge, !Condition IsProd]
              Loop: !Not [!Condition Loop]
              IsStored: !Equals [!Ref Stored, a]
            """;
    private static final String OTHERS =
            """
              Named: {Type: "AWS::DynamoDB::Table", Properties: {TableName: !Sub "t-${Stage}"}}
              Table: {Type: "AWS::DynamoDB::Table"}
              Queue: {Type: "AWS::SQS::Queue", Properties: {QueueName: jobs}}
            """;

    private static String withVariable(final String value) {
        return HEAD
                + FUNCTION
                + "      Environment:\n        Variables:\n          V: "
                + value
                + "\n"
                + OTHERS;
    }

    private static String variable(final String value, final String... parameters) {
        final Application plan = read(withVariable(value), parameters);
        return plan.functions().get(0).environment().get("V") + " " + missing(plan);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    !Sub "${AWS::StackName}-${Stage}-${!Kept}" | shop-dev-${Kept} []
                    !Sub ["${A}.${AWS::Region}", {A: !Ref Stage}] | dev.us-east-1 []
                    !Join ["+", !Ref Names] | a+b []
                    !Select [2, !Split [",", "x,,z"]] | z []
                    !FindInMap [ByStage, !Ref Stage, Level] | debug []
                    !FindInMap [ByStage, test, Level, {DefaultValue: info}] | info []
                    !If [IsProd, !Ref Table, small] | small []
                    !If [IsLargeProd, large, !Ref "AWS::NoValue"] | null []
                    !If [IsLarge, large, small] | <Size> [Size]
                    !Base64 hi | aGk= []
                    !ToJsonString {a: [1, !Ref Stage]} | {"a":[1,"dev"]} []
                    !GetAtt Fn.Arn | arn:aws:lambda:us-east-1:000000000000:function:shop-Fn []
                    !Ref Named | t-dev []
                    !GetAtt Queue.QueueName | jobs []
                    !Ref Table | <Table> [Table]
                    !Sub "${Table} ${Named.Arn}" | <Table> <Named.Arn> [Table, Named.Arn]
                    !GetAtt FnRole.Arn | <FnRole.Arn> [FnRole.Arn]
                    !Ref Stored | {{berth-secret:/shop/key}} []
                    !Join [":", [a, !Sub "${Stored}@${Table}"]] | a:{{berth-secret:/shop/key}}@<Table> [Table]
                    !Base64 {Ref: Stored} | <Stored> [Stored]
                    !Select [0, !Split [",", !Ref Stored]] | <Stored> [Stored]
                    !If [IsStored, a, b] | <Stored> [Stored]
                    !Sub "{{resolve:ssm:${Stored}}}" | {{resolve:ssm:<Stored>}} [Stored]
                    !ImportValue shared-vpc | <shared-vpc> [shared-vpc]
                    !Sub "x{{resolve:ssm:/${Stage}/key}}" | x{{berth-secret:/dev/key}} []
                    "{{resolve:ssm-secure:a:3}}:{{resolve:secretsmanager:b}}" | {{berth-secret:a}}:{{berth-secret:b}} []
                    "{{resolve:secretsmanager:db:SecretString:user}}" | {{berth-secret:db:user}} []
                    "{{resolve:secretsmanager:arn:aws:secretsmanager:eu-west-1:1:secret:db:SecretString:::}}" | {{berth-secret:db}} []
                    "{{resolve:secretsmanager:db:::AWSPREVIOUS}}" | <secretsmanager:db:::AWSPREVIOUS> [secretsmanager:db:::AWSPREVIOUS]
                    """)
    void shouldEvaluateOrAsk(final String written, final String expected) {
        assertEquals(expected, variable(written));
    }

    @Test
    void shouldAskForAStoredValueWhereNoSecretCanStand() {
        assertEquals(
                List.of("Stored", "ssm:flags"),
                missing(
                        read(
                                HEAD
                                        + FUNCTION
                                        + "      Description: !Ref Stored\n      Environment: {Variables: {NODE_OPTIONS: '{{resolve:ssm:flags}}'}}\n")));
    }

    @Test
    void shouldTakeGivenValues() {
        assertEquals("plain []", variable("!Ref Stored", "Stored=plain"));
        assertEquals(
                "users []", variable("!If [IsProd, !Ref Table, x]", "Stage=prod", "Table=users"));
        assertEquals("$1\\ []", variable("'{{resolve:ssm:key}}'", "ssm:key=$1\\"));
    }

    @Test
    void shouldAskOnlyForWhatIsDeployed() {
        final Application plan =
                read(
                        HEAD
                                + FUNCTION
                                + """
                                      Role: !Ref Stored
                                      Policies: [{TableName: !Ref Table}]
                                  Other:
                                    Type: AWS::Serverless::Function
                                    Properties: {Runtime: dotnet8, MemorySize: !Ref Size}
                                """
                                + OTHERS
                                + "Outputs: {A: {Value: !Ref Table}, B: {Value: !Ref Fn}}",
                        "Stag=prod");

        assertEquals(List.of(), missing(plan));
        assertEquals(Map.of("B", "shop-Fn"), plan.outputs());
        assertEquals(List.of("Fn.Role", "Fn.Policies", "Outputs.A"), omitted(plan, false));
        assertEquals(
                List.of(
                        "Other (AWS::Serverless::Function)",
                        "Named (AWS::DynamoDB::Table)",
                        "Table (AWS::DynamoDB::Table)",
                        "parameter Stag"),
                omitted(plan, true));
    }

    @Test
    void shouldDeployAResourceOnlyIfItsConditionHolds() {
        final String template = HEAD + FUNCTION + "    Condition: IsLarge\n";

        assertEquals(List.of("Size"), missing(read(template)));
        assertEquals(List.of(), read(template, "Size=128").functions());
        assertEquals(1, read(template, "Size=1024").functions().size());
    }

    @Test
    void shouldNameLineAndCause() {
        assertEquals(
                "t.yaml:22: the template has no parameter or resource Tabel: check its spelling",
                error(withVariable("!Ref Tabel")));
        assertEquals(
                "t.yaml:12: the condition Loop depends on itself",
                error(withVariable("!If [Loop, a, b]")));
        assertEquals(
                "t.yaml:2: the parameter Stage must be one of dev, prod",
                error(withVariable("x"), "Stage=test"));
        assertEquals(
                "t.yaml:4: the parameter Size must be at least 128",
                error(withVariable("x"), "Size=1"));
        assertEquals(
                "t.yaml:7: Timeout must be from 1 to 900, not '901'",
                error(FUNCTION + "      Timeout: 901"));
        assertEquals(
                "t.yaml:7: the references form a cycle: Fn, Fn",
                error(FUNCTION + "      FunctionName: !Ref Fn"));
        assertEquals(
                "t.yaml:1: a template has no section Global: check its spelling and its indentation",
                error("Global: {}\n" + FUNCTION));
        assertEquals(
                "t.yaml:1: Berth cannot run the macro Mine: deploy the template that it produces",
                error("Transform: Mine\n" + FUNCTION));
    }

    @Test
    @Timeout(20)
    void shouldRefuseReferencesThatMultiplyOrNestTooDeeply() {
        final StringBuilder doubling = new StringBuilder(withVariable("!Ref T0"));
        final StringBuilder chain = new StringBuilder(withVariable("!Ref T0"));
        final String table =
                "  T%d: {Type: 'AWS::DynamoDB::Table', Properties: {TableName: !Sub '%s'}}\n";
        for (int i = 0; i < 1_000; i++) {
            final String next = "${T" + (i + 1) + "}";
            doubling.append(table.formatted(i, i < 60 ? next + next : "x"));
            chain.append(table.formatted(i, next));
        }

        assertTrue(error(doubling.toString()).contains("expands to more than"));
        assertTrue(error(chain.toString()).endsWith("nested more than 200 levels deep"));
    }

    @Test
    void shouldTreatYesAndOffAsBooleansWhereverTheyAreUsed() {
        final String template =
                Plans.FUNCTION
                        + """
                              Environment:
                                Variables: {ON: off, IF: !If [On, strict, lax], MAP: !FindInMap [M, !Ref Strict, 1.10]}
                        Parameters: {Strict: {Type: String, Default: yes, AllowedValues: [yes, no]}}
                        Conditions: {On: !Equals [!Ref Strict, true]}
                        Mappings: {M: {yes: {1.10: a}, no: {1.10: b}}}
                        """;
        final Map<String, String> strict = Map.of("ON", "false", "IF", "strict", "MAP", "a");
        assertEquals(strict, Plans.read(template).functions().get(0).environment());
        assertEquals(strict, Plans.read(template, "Strict=yes").functions().get(0).environment());
        assertEquals(
                Map.of("ON", "false", "IF", "lax", "MAP", "b"),
                Plans.read(template, "Strict=no").functions().get(0).environment());
    }
}
