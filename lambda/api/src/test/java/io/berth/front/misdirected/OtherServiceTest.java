package io.berth.front.misdirected;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.access.AccessKeys;
import io.berth.front.access.KeyAuthenticator;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.host.Hosts;
import io.berth.front.host.ServedHosts;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Peer;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the headers of a case, {@code @NAME} stands for a signature for that service. */
class OtherServiceTest {
    private static final String CODE = "EndpointNotConfigured";
    private static final String FORM = "Content-Type: application/x-www-form-urlencoded";

    @AutoClose private static Served open;
    @AutoClose private static Served withKeys;

    @BeforeAll
    static void serve(@TempDir final Path directory) throws IOException {
        final Routes routes = new Routes();
        routes.refuse(OtherService.REQUESTS);
        final Routes.Handler ok = request -> CompletableFuture.completedFuture(Response.empty(200));
        routes.add("GET", "/", ok).open();
        routes.add("GET", "/metrics", ok).open();
        routes.add("GET", "/2015-03-31/functions", ok);
        routes.add("GET", "/schedules/{name}", ok).signedFor("scheduler");
        routes.add("*", "/url/known/*", ok).open().runsFunction();
        routes.add("*", "/url/*", ok)
                .open()
                .runsFunction()
                .admittedBy(head -> CompletableFuture.failedFuture(LambdaError.denied("")));
        open = new Served(routes);
        final AccessKeys keys = AccessKeys.loadOrMake(directory.resolve("access.keys"));
        withKeys = new Served(routes, new KeyAuthenticator(keys, Clock.systemUTC()), Served.ROOMY);
    }

    private static String[] headers(final String text) {
        return text.replaceAll(
                        "@([\\w-]+)",
                        "Authorization: AWS4-HMAC-SHA256 Credential=berth/20260301/us-east-1/$1/aws4_request, SignedHeaders=host, Signature=00")
                .split(" & ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET /bucket/key|@s3|S3|S3 ",
                "GET /|@s3|S3|S3 ",
                "GET /metrics?list-type=2|@s3|S3|S3 ",
                "GET /url/a/b/c|@s3|S3|S3 ",
                "PUT /2024-01-01/key|@s3 & " + FORM + "|S3|S3 ",
                "GET /b/k|Authorization: AWS4-ECDSA-P256-SHA256 Credential=a/20260301/s3/aws4_request|S3|S3 ",
                "GET /b/k?X-Amz-Credential=a%2F20260301%2Fus-east-1%2Fs3%2Faws4_request|A: b|S3|S3 ",
                "GET /b/k?AWSAccessKeyId=a&Signature=b&Expires=1|A: b|S3|S3 ",
                "POST /bucket|Content-Type: multipart/form-data; boundary=a|S3|S3 ",
                "GET /b/k|User-Agent: Boto3/1.26.27 Botocore/1.29.27|S3|S3 ",
                "POST /|@sns & " + FORM + "|QUERY|SNS ",
                "POST /|amz-sdk-invocation-id: 1 & " + FORM + "|QUERY|{SERVICE_ID}",
                "GET /?Action=ListTopics|@sns|QUERY|SNS ",
                "POST /|@cloudformation & " + FORM + "|QUERY|CLOUDFORMATION ",
                "GET /2013-04-01/hostedzone|@route53|QUERY|ROUTE_53 ",
                "POST /|@ec2 & " + FORM + "|EC2|EC2 ",
                "POST /|@dynamodb & X-Amz-Target: D.Get & Content-Type: application/x-amz-json-1.0|JSON_1_0|DYNAMODB ",
                "POST /|@logs & X-Amz-Target: L.Put & Content-Type: application/x-amz-json-1.1|JSON_1_1|CLOUDWATCH_LOGS ",
                "POST /|X-Amz-Target: AWSCognitoIdentityService.GetId|JSON_1_1|COGNITO_IDENTITY ",
                "GET /schedules/a|@databrew|REST_JSON|DATABREW ",
                "GET /schedules/a|@s3|S3|S3 ",
                "GET /2015-02-01/file-systems|@elasticfilesystem|REST_JSON|EFS ",
                "GET /new|@not-invented-yet|REST_JSON|{SERVICE_ID}",
                "POST /|@kinesis & X-Amz-Target: K.Put & Content-Type: application/x-amz-cbor-1.1|CBOR_1_1|KINESIS ",
                "POST /service/a/operation/b|@monitoring & smithy-protocol: rpc-v2-cbor|RPC_V2_CBOR|CLOUDWATCH "
            },
            ignoreLeadingAndTrailingWhitespace = false)
    void shouldSayWhatToSetInTheProtocolOfTheService(
            final String line, final String headers, final ErrorFormat format, final String id)
            throws IOException {
        for (final Served served : new Served[] {open, withKeys}) {
            final Peer.Answer answer = served.ask(line, "", headers(headers));
            assertEquals("400 " + CODE, answer.summary());
            assertEquals(format.contentType, answer.headers().get("Content-Type"));
            assertTrue(answer.body().contains("Set AWS_ENDPOINT_URL_" + id), answer.body());
            assertEquals(format == ErrorFormat.EC2, answer.body().contains("<Errors>"));
            assertEquals(
                    id.matches("S3 |CLOUDFORMATION "),
                    answer.body().contains("run 'berth deploy'"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET /|User-Agent: Mozilla/5.0|200",
                "GET /metrics|@aps|200",
                "GET /schedules/a|@scheduler|200",
                "GET /schedules/a|User-Agent: curl|200",
                "GET /2015-03-31/functions|@lambda|200",
                "GET /2015-03-31/functions|@execute-api|200",
                "POST /url/known/a?Action=Get|@s3 & X-Amz-Target: A.b|200",
                "POST /url/unknown|Content-Type: multipart/form-data|403",
                "GET /2099-01-01/new|@lambda|404",
                "GET /2099-01-01/new|amz-sdk-invocation-id: 1|404",
                "POST /typo|" + FORM + "|404"
            })
    void shouldLeaveRequestsForBerthAlone(final String line, final String headers, final int status)
            throws IOException {
        assertEquals(status, open.ask(line, "", headers(headers)).status());
    }

    @Test
    void shouldExplainAHeadRequestInHeadersAndOnceInTheLog() throws IOException {
        final Peer peer = open.connect();
        for (int i = 0; i < 2; i++) {
            final Peer.Answer answer =
                    peer.send(Peer.request("HEAD /b/k", "", headers("@s3"))).head();
            assertEquals(
                    "400 " + CODE,
                    answer.status() + " " + answer.headers().get("x-amz-error-code"));
            assertTrue(answer.headers().get("x-amz-error-message").contains("AWS_ENDPOINT_URL_S3"));
        }
        assertEquals(
                1, open.log.stream().filter(line -> line.contains("AWS_ENDPOINT_URL_S3")).count());
    }

    @Test
    void shouldRefuseAnUploadBeforeItsBodyIsSent() throws IOException {
        final String head = "PUT /b/k HTTP/1.1\r\n%s\r\nContent-Length: 5000000000\r\n%s\r\n";
        for (final String expect : List.of("", "Expect: 100-continue\r\n")) {
            final Peer peer = withKeys.connect().send(head.formatted(headers("@s3")[0], expect));
            assertEquals("400 " + CODE, peer.answer().summary());
        }
    }

    @Test
    void shouldEncodeAnErrorAsCbor() {
        assertEquals(
                "\u00a2y\0\6__typey\0\1Cy\0\7messagey\1\4" + "m".repeat(260),
                new String(ErrorFormat.RPC_V2_CBOR.body("C", "m".repeat(260), ""), ISO_8859_1));
    }

    @Test
    void shouldNotTellAnS3ClientThatItsObjectIsMissing() throws IOException {
        try (ServedHosts front = new ServedHosts(Hosts.LOCAL, new LoopbackAuthenticator())) {
            front.routes.refuse(OtherService.REQUESTS);
            final Peer.Answer answer =
                    front.served.ask(
                            "GET /key",
                            "",
                            "Host: my.bucket.localhost",
                            "Authorization: AWS4-HMAC-SHA256 Credential=K/20260101/us-east-1/s3/aws4_request, SignedHeaders=host, Signature=0");
            assertEquals(
                    "400 application/xml",
                    answer.status() + " " + answer.headers().get("Content-Type"));
        }
    }
}
