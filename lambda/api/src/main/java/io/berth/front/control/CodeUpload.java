package io.berth.front.control;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.FunctionFiles;
import io.berth.code.BadCode;
import io.berth.front.http.LambdaError;
import io.berth.json.Json;
import io.berth.packaging.Archive;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.IoUtil;

/** Parses a request that may contain a zip, and streams the decoded zip to a temporary file. */
final class CodeUpload implements AutoCloseable {
    /** Lambda's request size limit in bytes: the largest zip in base64, plus settings. */
    static final int MAX_BODY = 70_167_211;

    /**
     * Parser limits, since a JSON tree needs many times the memory of its text. They admit any
     * valid environment, and also a slightly oversized one, which then gets a specific error.
     */
    private static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder().maxTokenCount(32_768).maxStringLength(1 << 20).build();

    private Path file;

    /** Returns Lambda's error for a request above {@link #MAX_BODY}. */
    static LambdaError tooLarge(final String operation) {
        return new LambdaError(
                413,
                "RequestEntityTooLargeException",
                "Request must be smaller than %d bytes for the %s operation"
                        .formatted(MAX_BODY, operation));
    }

    Input read(final byte[] body) {
        try (JsonParser parser = Json.factory(LIMITS).createParser(body)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw LambdaError.invalidContent("The request body must be a JSON object.");
            }
            return new Input(object(parser));
        } catch (final StreamConstraintsException ex) {
            throw LambdaError.invalidParameter(
                    "The settings in this request are too large. An environment may have at most 32 KiB.");
        } catch (final JsonProcessingException
                | CharConversionException
                | IllegalArgumentException ex) {
            throw LambdaError.invalidContent(
                    "Could not parse request body into json: " + ex.getMessage());
        } catch (final IOException ex) {
            throw FunctionFiles.failure(ex);
        }
    }

    private ObjectNode object(final JsonParser parser) throws IOException {
        final ObjectNode object = Json.object();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            final JsonToken token = parser.nextToken();
            if (name.equals("ZipFile") && token == JsonToken.VALUE_STRING && file == null) {
                file = Files.createTempFile("berth-upload", ".zip");
                try (OutputStream out = Files.newOutputStream(file)) {
                    parser.readBinaryValue(out);
                }
            } else if ((name.equals("Code") || name.equals("Content"))
                    && token == JsonToken.START_OBJECT) {
                object.set(name, object(parser));
            } else {
                object.set(name, Json.MAPPER.readTree(parser));
            }
        }
        return object;
    }

    boolean hasZip() {
        return file != null;
    }

    /** Returns the uploaded zip. {@code code} is the request object that locates the code. */
    Archive archive(final Input code) {
        code.refuse("S3Bucket", "S3Key", "ImageUri", "SourceKMSKeyArn");
        if (file == null) {
            throw LambdaError.invalidParameter("Please provide a source for function code.");
        }
        try {
            if (Files.size(file) > Archive.MAX_BYTES) {
                throw new LambdaError(
                        413,
                        "RequestEntityTooLargeException",
                        "Zipped size must be smaller than " + Archive.MAX_BYTES + " bytes");
            }
            return Archive.of(file);
        } catch (final BadCode ex) {
            throw LambdaError.invalidParameter(
                    "Could not unzip uploaded file. Please check your file, then try to upload again. Cause: "
                            + ex.getMessage());
        } catch (final IOException ex) {
            throw FunctionFiles.failure(ex);
        }
    }

    @Override
    public void close() {
        if (file != null) {
            IoUtil.delete(file.toFile(), true);
        }
    }
}
