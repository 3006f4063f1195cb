package io.berth.system.lambda;

import io.berth.testing.Zip;

/** Replaces the marks in the requests of {@link ControlPlaneTest}. */
final class RequestMarks {
    static final String ECHO =
            zip(
                    "def handler(event, context):\n    return {'statusCode': 201, 'cookies': ['a=1'], 'body': event}\n");
    private static final String BROKEN = zip("import what_is_not_there\n");

    private RequestMarks() {}

    static String expand(
            final String request,
            final String function,
            final String revision,
            final String registry) {
        return request.replace(
                        "<usual>",
                        "<new>,Handler:'handler.handler',Timeout:30,Environment:{Variables:{}}")
                .replace(
                        "<new>",
                        "FunctionName:'<f>',Role:'arn:aws:iam::000000000000:role/r',Runtime:'python3.12',"
                                + "Handler:'index.handler',Code:{ZipFile:'"
                                + ECHO
                                + "'}")
                .replace(
                        "<image>",
                        "FunctionName:'<f>',Role:'arn:aws:iam::000000000000:role/r',PackageType:'Image',"
                                + "Code:{ImageUri:'<registry>/first:latest'},Environment:{Variables:{CUSTOM_ENV:'test'}}")
                .replace("<registry>", registry)
                .replace("<other>", BROKEN)
                .replace("<revision>", revision)
                .replace("<it>", "<functions>/<f>")
                .replace("<functions>", "/2015-03-31/functions")
                .replace("<tags>", "/2017-03-31/tags/<arn>")
                .replace("<url>", "/2021-10-31/functions/<f>/url")
                .replace("<provisioned>", "/2019-09-30/functions/<f>/provisioned-concurrency")
                .replace("<arn>", "arn:aws:lambda:us-east-1:000000000000:function:<f>")
                .replace("<f>", function);
    }

    private static String zip(final String source) {
        return Zip.of("index.py", source).base64();
    }
}
