package io.berth.templates;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.document.Documents;
import io.berth.routes.HostNames;
import io.berth.templates.cloudformation.StackReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UrlsTest implements Addresses {
    private static final String ID = "1".repeat(32);
    private static final String URL =
            Plans.FUNCTION
                    + """
                      Url:
                        Type: AWS::Lambda::Url
                        Properties: {AuthType: NONE, TargetFunctionArn: !GetAtt Fn.Arn}
                    """;

    @Override
    public String urlOfHost(final String label) {
        return "http://" + label + ".test/";
    }

    @Override
    public String idOfUrl(final String function, final String alias) {
        return ID;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    !Ref Fn | lambda:InvokeFunctionUrl | '*' | FunctionUrlAuthType: NONE | true
                    !GetAtt Url.FunctionArn | 'lambda:*' | '*' | "" | true
                    !Ref Fn | lambda:InvokeFunction | '*' | "" | false
                    !Ref Fn | lambda:InvokeFunctionUrl | '123456789012' | "" | false
                    !Ref Fn | lambda:InvokeFunctionUrl | '*' | FunctionUrlAuthType: AWS_IAM | false
                    !Ref Fn | lambda:InvokeFunctionUrl | '*' | PrincipalOrgID: o-1 | false
                    other | lambda:InvokeFunctionUrl | '*' | "" | false
                    """)
    void shouldOpenAUrlOnlyWithAPermissionForEverybody(
            final String function,
            final String action,
            final String principal,
            final String more,
            final boolean isPublic) {
        final Application plan =
                Plans.read(
                        URL
                                + """
                                  Open:
                                    Type: AWS::Lambda::Permission
                                    Properties: {FunctionName: %s, Action: %s, Principal: %s, %s}
                                """
                                        .formatted(function, action, principal, more));

        assertEquals(isPublic, plan.functions().get(0).urls().get(0).isPublic());
        assertEquals(
                isPublic ? List.of() : List.of("Url.AuthType"),
                plan.omissions().stream().filter(Omission::stops).map(Omission::subject).toList());
    }

    @Test
    void shouldReferToTheHostThatCannotBeGuessed() {
        final Application plan =
                StackReader.read(
                        Documents.parse(
                                Path.of("t.yaml"),
                                URL + "Outputs: {Hook: {Value: !GetAtt Url.FunctionUrl}}"),
                        new Inputs("acme", "shop", null, null, Map.of(), Map.of(), this),
                        Map.of());

        assertEquals(ID, plan.functions().get(0).urls().get(0).id());
        assertEquals(
                Map.of("Hook", urlOfHost(HostNames.labelOfUrl("shop-Fn", null, ID))),
                plan.outputs());
    }
}
