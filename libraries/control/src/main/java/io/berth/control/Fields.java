package io.berth.control;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** Named values in {@link Properties} format, used for control responses and manifests. */
public final class Fields {
    private static final int MAX_BYTES = 256 << 10;

    private final Properties values = new Properties();

    public static Fields read(final InputStream in) throws IOException {
        final byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new IOException("the message is larger than " + MAX_BYTES + " bytes");
        }
        final Fields fields = new Fields();
        try {
            fields.values.load(new StringReader(new String(bytes, StandardCharsets.UTF_8)));
        } catch (final IllegalArgumentException e) {
            throw new IOException("the message can't be parsed", e);
        }
        return fields;
    }

    public Fields with(final String name, final Object value) {
        values.setProperty(name, value.toString());
        return this;
    }

    /** Adds each entry under the name {@code prefix + key}. */
    public Fields withAll(final String prefix, final Map<?, Long> numbers) {
        numbers.forEach((key, value) -> with(prefix + key, value));
        return this;
    }

    /** Returns a value, or "" if absent. Control characters become spaces for safe printing. */
    public String text(final String name) {
        return values.getProperty(name, "").replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ");
    }

    public long number(final String name) throws IOException {
        return parse(values.getProperty(name, ""));
    }

    /** Returns the entries that {@link #withAll} added with this prefix. */
    public Map<String, Long> numbers(final String prefix) throws IOException {
        final Map<String, Long> numbers = new TreeMap<>();
        for (final String name : values.stringPropertyNames()) {
            if (name.startsWith(prefix)) {
                numbers.put(name.substring(prefix.length()), number(name));
            }
        }
        return numbers;
    }

    public static long parse(final String number) throws IOException {
        try {
            return Long.parseLong(number);
        } catch (final NumberFormatException e) {
            throw new IOException("a number is missing from the message", e);
        }
    }

    public byte[] toBytes() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            values.store(bytes, null);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
