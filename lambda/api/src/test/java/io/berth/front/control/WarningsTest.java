package io.berth.front.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.front.http.Response;
import io.berth.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WarningsTest {
    private final Warnings warnings = new Warnings();

    private void take(final String request) throws IOException {
        final FunctionName name = new FunctionName("t", "f");
        Configuration.ofNew(null, name)
                .take(name, new Input(Json.MAPPER.readTree(request.replace('\'', '"'))), warnings);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'VpcConfig':{'SubnetIds':['subnet-1']}} | VpcConfig has no effect: the function uses the network of its worker
                    {'TracingConfig':{'Mode':'Active'}} | TracingConfig has no effect: calls have a trace ID, but nothing is sent to X-Ray
                    {'LoggingConfig':{'ApplicationLogLevel':'WARN'}} | ApplicationLogLevel has no effect unless LogFormat is JSON
                    {'LoggingConfig':{'LogFormat':'JSON','SystemLogLevel':'FATAL'}} | SystemLogLevel is not one of [DEBUG, INFO, WARN], so INFO is used
                    {'Novelty':{'Size':3},'timeout':5} | these parameters have no effect: Novelty, timeout
                    """)
    void shouldSayWhatHasNoEffect(final String request, final String warning) throws IOException {
        take(request);
        assertEquals("Done. Warning: " + warning + '.', warnings.after("Done."));
    }

    @ParameterizedTest
    @CsvSource({
        "$LATEST, PublishedVersions, false",
        "1, None, false",
        "1, PublishedVersions, true"
    })
    void shouldWarnOfSnapStartWhenAVersionIsPublished(
            final String version, final String applyOn, final boolean warns) {
        final ObjectNode configuration = Json.object().put("Version", version);
        configuration.putObject("SnapStart").put("ApplyOn", applyOn);
        UnusedSettings.warnOfVersion(configuration, warnings);
        assertEquals(warns, warnings.after("").contains("SnapStart has no effect"));
    }

    @Test
    void shouldNotWarnOfTheEmptyFieldsThatToolsSend() throws IOException {
        take(
                "{'VpcConfig':{'SubnetIds':[],'Ipv6AllowedForDualStack':false},'KMSKeyArn':'',"
                        + "'TracingConfig':{'Mode':'PassThrough'},'SnapStart':{'ApplyOn':'None'},"
                        + "'LoggingConfig':{'LogFormat':'JSON','ApplicationLogLevel':'warn'}}");
        assertEquals("Done.", warnings.after("Done."));
    }

    @Test
    void shouldSendAndLogEveryWarningOnceAndOnOneLine() throws IOException {
        final String request = "{'Role':'arn:aws:iam::000000000000:role/r','a\\nb':1}";
        take(request);
        take(request);
        final List<String> log = new ArrayList<>();
        final Response response =
                warnings.respond(
                        200, Json.object(), new FunctionName("t", "r", "f", null), log::add);
        final List<String> expected =
                List.of(
                        "these parameters have no effect: a?b",
                        "Role has no effect: put credentials for other services in the environment");
        assertEquals(expected, response.headers().getAll(Warnings.HEADER));
        assertEquals(expected.stream().map("warning: function t/f: "::concat).toList(), log);
    }
}
