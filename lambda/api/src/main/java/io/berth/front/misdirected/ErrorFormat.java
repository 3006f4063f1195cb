package io.berth.front.misdirected;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.http.Response;
import io.berth.json.Json;
import java.io.ByteArrayOutputStream;

/** The ways in which AWS's protocols encode an error. An SDK understands only its service's. */
public enum ErrorFormat {
    S3("application/xml"),

    /** The query protocol, and the REST services other than S3 that use XML. */
    QUERY("text/xml"),
    EC2("text/xml"),
    JSON_1_0("application/x-amz-json-1.0"),
    JSON_1_1("application/x-amz-json-1.1"),
    REST_JSON(Response.JSON),

    /** The binary form of JSON 1.1, which Java's client for Kinesis uses. */
    CBOR_1_1("application/x-amz-cbor-1.1"),
    RPC_V2_CBOR("application/cbor");

    private static final int CBOR_MAP_OF_TWO = 0xA2;
    private static final int CBOR_TEXT_WITH_16_BIT_LENGTH = 0x79;

    public final String contentType;

    ErrorFormat(final String contentType) {
        this.contentType = contentType;
    }

    /** Returns text for an XML element. Characters that XML cannot hold become question marks. */
    public static String escaped(final String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replaceAll("\\p{C}", "?");
    }

    /** Returns the body of an error of the sender. */
    public byte[] body(final String code, final String message, final String requestId) {
        final String fields =
                "<Code>" + code + "</Code><Message>" + escaped(message) + "</Message>";
        return switch (this) {
            case S3 -> xml("<Error>%s<RequestId>%s</RequestId></Error>", fields, requestId);
            case QUERY ->
                    xml(
                            "<ErrorResponse><Error><Type>Sender</Type>%s</Error><RequestId>%s</RequestId></ErrorResponse>",
                            fields, requestId);
            case EC2 ->
                    xml(
                            "<Response><Errors><Error>%s</Error></Errors><RequestID>%s</RequestID></Response>",
                            fields, requestId);
            case JSON_1_0, JSON_1_1, REST_JSON ->
                    Json.bytes(Json.object().put("__type", code).put("message", message));
            case CBOR_1_1, RPC_V2_CBOR -> cbor("__type", code, "message", message);
        };
    }

    private static byte[] xml(final String form, final String fields, final String requestId) {
        return ("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" + form.formatted(fields, requestId))
                .getBytes(UTF_8);
    }

    private static byte[] cbor(final String... twoKeysAndValues) {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(CBOR_MAP_OF_TWO);
        for (final String text : twoKeysAndValues) {
            final byte[] bytes = text.getBytes(UTF_8);
            out.write(CBOR_TEXT_WITH_16_BIT_LENGTH);
            out.write(bytes.length >> Byte.SIZE);
            out.write(bytes.length);
            out.writeBytes(bytes);
        }
        return out.toByteArray();
    }
}
