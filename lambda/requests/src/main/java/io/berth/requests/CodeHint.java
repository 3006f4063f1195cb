package io.berth.requests;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells a worker that it may soon have to start a function. A hint only names the code, which the
 * worker fetches with its own key. It is not JSON, because loading the JSON mapper would cost a
 * worker more than the hint saves.
 *
 * @param digest the digest of the function's manifest.
 * @param zipBytes the total length of the zips of its code and layers.
 */
public record CodeHint(String tenant, String digest, int memoryMb, long zipBytes) {
    /** The path of the request on a worker's control service. */
    public static final String PATH = "/code-hints";

    /** The maximum number of hints in a request. */
    public static final int MAX_PER_REQUEST = 16;

    /** Encodes a request. Each hint is a record with a length, so that fields can be appended. */
    public static byte[] encode(final List<CodeHint> hints) throws IOException {
        final ByteArrayOutputStream request = new ByteArrayOutputStream();
        for (final CodeHint hint : hints) {
            final ByteArrayOutputStream record = new ByteArrayOutputStream();
            final DataOutputStream fields = new DataOutputStream(record);
            fields.writeUTF(hint.tenant);
            fields.writeUTF(hint.digest);
            fields.writeInt(hint.memoryMb);
            fields.writeLong(hint.zipBytes);
            new DataOutputStream(request).writeShort(record.size());
            record.writeTo(request);
        }
        return request.toByteArray();
    }

    /** Decodes a request, and ignores the hints beyond {@link #MAX_PER_REQUEST}. */
    public static List<CodeHint> decode(final byte[] request) throws IOException {
        final DataInputStream records = new DataInputStream(new ByteArrayInputStream(request));
        final List<CodeHint> hints = new ArrayList<>();
        while (records.available() > 0 && hints.size() < MAX_PER_REQUEST) {
            final byte[] record = records.readNBytes(records.readUnsignedShort());
            final DataInputStream fields = new DataInputStream(new ByteArrayInputStream(record));
            hints.add(
                    new CodeHint(
                            fields.readUTF(),
                            fields.readUTF(),
                            fields.readInt(),
                            fields.readLong()));
        }
        return hints;
    }
}
