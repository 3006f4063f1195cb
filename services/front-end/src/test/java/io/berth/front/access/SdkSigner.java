package io.berth.front.access;

import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** Signs requests for eu-west-1 with the signer of AWS's SDK. */
public record SdkSigner(AccessKey key, String service, Clock clock, boolean encodesPath) {
    /** Returns the header lines of the signed request. */
    public List<String> headersOf(final SdkHttpRequest request, final String body) {
        final List<String> headers = new ArrayList<>();
        final SignRequest<AwsCredentialsIdentity> unsigned =
                SignRequest.builder(AwsCredentialsIdentity.create(key.id(), key.secret()))
                        .request(request)
                        .payload(ContentStreamProvider.fromUtf8String(body))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-west-1")
                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, encodesPath)
                        .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, clock)
                        .build();
        AwsV4HttpSigner.create()
                .sign(unsigned)
                .request()
                .forEachHeader((name, values) -> headers.add(name + ": " + values.get(0)));
        return headers;
    }
}
