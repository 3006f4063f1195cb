package io.berth.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.document.DocumentException;
import io.berth.templates.Inputs;
import io.berth.templates.project.Templates;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A template for {@code berth deploy}. */
public final class TemplateTarget {
    private static final Path FILE = ScratchFile.write("");
    private static final Inputs INPUTS =
            new Inputs(
                    "t", "app", null, null, Map.of(), Map.of(), label -> "http://" + label + "/");

    private TemplateTarget() {}

    static List<byte[]> seeds() {
        return Stream.of(
                        """
                        Parameters: {P: {Type: String, Default: a}}
                        Conditions: {C: !Equals [!Ref P, a]}
                        Globals: {Function: &g {Runtime: python3.12, Handler: a.b}}
                        Resources:
                          F:
                            Type: AWS::Serverless::Function
                            Properties:
                              <<: *g
                              FunctionName: !If [C, !Sub "${P}-f", !Select [0, !Split [",", x]]]
                              Events:
                                A: {Type: Api, Properties: {Path: "/{x+}", Method: any, Auth: {Authorizer: AWS_IAM}}}
                                S: {Type: Schedule, Properties: {Schedule: rate(1 day)}}
                                Q: {Type: SQS, Properties: {Queue: !GetAtt Q.Arn}}
                          Q: {Type: "AWS::SQS::Queue"}
                        """,
                        """
                        service: s
                        params: {default: {p: "${opt:stage, 'dev'}"}}
                        provider: {name: aws, runtime: nodejs22.x, environment: {A: "${param:p}-${self:service}", B: "${ssm:/b}"}}
                        functions:
                          f:
                            handler: a.b
                            events:
                              - http: {path: "/{x+}", method: any, cors: true, authorizer: f}
                              - httpApi: "GET /a/{id}"
                              - schedule: rate(1 day)
                              - sqs: !GetAtt Q.Arn
                        resources: {Resources: {Q: {Type: "AWS::SQS::Queue"}}}
                        """,
                        """
                        {"Resources": {"F": {"Type": "AWS::Lambda::Function", "Properties":
                          {"Runtime": "nodejs22.x", "Handler": "index.h", "Code": {"ZipFile": "x"}}}},
                         "Outputs": {"O": {"Value": {"Fn::GetAtt": ["F", "Arn"]}}}}
                        """)
                .map(seed -> seed.getBytes(UTF_8))
                .toList();
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        ScratchFile.rewrite(FILE, input);
        try {
            Templates.read(FILE, INPUTS);
        } catch (final DocumentException refusal) {
            Findings.check(refusal.getMessage().lines().count() == 1, "an error has several lines");
        }
    }
}
