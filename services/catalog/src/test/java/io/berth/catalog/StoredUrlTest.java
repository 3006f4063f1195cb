package io.berth.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.aws.FunctionName;
import io.berth.client.FunctionVersions;
import io.berth.json.Json;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredUrlTest {
    private static StoredUrl urlWith(final String notes) {
        final List<Qualifier> latest =
                List.of(new Qualifier(Qualifier.LATEST, Route.to(0), 0, 0, 0, false));
        final byte[] json = ("{'$LATEST':{" + notes + "}}").replace('\'', '"').getBytes(UTF_8);
        return new StoredFunction(
                        new FunctionName("t", "hook"),
                        new FunctionVersions("t", "hook", 1, 1, 1, latest, "", ""),
                        any -> Json.objectOf(json))
                .url();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    '*' | lambda:InvokeFunctionUrl | 'StringEquals':{'lambda:FunctionUrlAuthType':'NONE'} | true
                    '*' | lambda:Invoke* | "" | true
                    '*' | lambda:InvokeFunction | 'Bool':{'lambda:InvokedViaFunctionUrl':'true'} | false
                    '*' | lambda:* | 'StringEquals':{'lambda:FunctionUrlAuthType':'AWS_IAM'} | false
                    '*' | lambda:* | 'ArnLike':{'AWS:SourceArn':'arn:aws:s3:::b'} | false
                    {'Service':'cloudfront.amazonaws.com'} | lambda:InvokeFunctionUrl | "" | false
                    """)
    void shouldBePublicOnlyIfThePolicyAllowsEverybody(
            final String principal,
            final String action,
            final String condition,
            final boolean isPublic) {
        final StoredUrl url =
                urlWith(
                        "'Url':{'AuthType':'NONE'},'Policy':{'s':{'Principal':%s,'Action':'%s','Condition':{%s}}}"
                                .formatted(principal, action, condition));
        url.requirePermission();
        assertEquals(List.of(isPublic, !isPublic), List.of(url.isPublic(), url.lacksPermission()));

        url.setPublic(true);
        assertTrue(url.isPublic());
    }

    @Test
    void shouldCloseTheGuessableHostOfAStoredUrlUntilItsOwnerChoosesIt() {
        final StoredUrl url = urlWith("'Url':{'AuthType':'NONE','Id':'1','HasHost':true}");
        assertTrue(url.isPublic() && url.isSecret() && url.hasLostNamedHost());

        url.setNamedHost(true);
        assertEquals(List.of(false, "hook"), List.of(url.isSecret(), url.label()));
    }

    @Test
    void shouldKeepTheHostOfAStoredUrlWhileItNeedsAKey() {
        final StoredUrl url = urlWith("'Url':{'AuthType':'AWS_IAM','Id':'1','HasHost':true}");
        assertEquals("hook", url.label());

        url.setPublic(true);
        assertTrue(url.isSecret());
    }

    @Test
    void shouldGiveANewUrlAHostThatCannotBeGuessed() {
        final StoredUrl url = urlWith("");
        url.setPublic(true);
        assertTrue(url.isSecret());
        assertTrue(url.label().matches("hook-\\p{XDigit}{24}"), url::label);
    }
}
