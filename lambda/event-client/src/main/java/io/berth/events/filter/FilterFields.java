package io.berth.events.filter;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An object in a record, with only the fields whose names occur in a pattern. Arrays are flattened.
 */
final class FilterFields {
    /** It caches no names, because producers choose them. */
    static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

    static final FilterFields EMPTY = new FilterFields();

    private static final Values NO_VALUES = new Values();
    private static final int STEPS_PER_VALUE = 100;

    private final Map<String, Values> fields = new HashMap<>();

    /** The form of a record's data: an SQS body, or a Kafka key or value. */
    enum Format {
        JSON,
        TEXT,
        BINARY
    }

    /** The content of a field. */
    static final class Values {
        /** Each is a String, a BigDecimal, or the {@link JsonToken} of true, false or null. */
        final List<Object> scalars = new ArrayList<>();

        final List<FilterFields> objects = new ArrayList<>();

        /** Null unless the field is the record's data. */
        Format format;

        /**
         * Whether a condition that expects another format is met, as for Kafka, or not, as for SQS.
         */
        boolean passesOtherFormats;

        boolean contradicts(final Format expected) {
            return format != null && format != expected;
        }
    }

    Values get(final String name) {
        return fields.getOrDefault(name, NO_VALUES);
    }

    /** Reads a record in the form in which its function would get it. */
    static FilterFields of(final byte[] json, final Set<String> names, final FilterBudget budget)
            throws IOException {
        final Reader reader = new Reader(names, budget);
        final FilterFields record = new FilterFields();
        try (JsonParser parser = JSON.createParser(json)) {
            parser.nextToken();
            for (String name = parser.nextFieldName();
                    name != null;
                    name = parser.nextFieldName()) {
                final boolean isUsedText =
                        parser.nextToken() == JsonToken.VALUE_STRING && names.contains(name);
                switch (isUsedText ? name : "") {
                    case "body" -> record.fields.put(name, reader.data(parser.getText()));
                    case "key", "value" ->
                            record.fields.put(name, reader.kafkaData(parser.getBinaryValue()));
                    default -> reader.field(parser, record, name);
                }
            }
        }
        return record;
    }

    private record Reader(Set<String> names, FilterBudget budget) {
        Values kafkaData(final byte[] bytes) throws IOException {
            Values values = new Values();
            try {
                values = data(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
            } catch (final CharacterCodingException notText) {
                values.format = Format.BINARY;
            }
            values.passesOtherFormats = true;
            return values;
        }

        Values data(final String text) throws IOException {
            final String start = text.stripLeading();
            if (start.startsWith("{") || start.startsWith("[")) {
                try (JsonParser parser = JSON.createParser(text)) {
                    final Values json = new Values();
                    json.format = Format.JSON;
                    parser.nextToken();
                    value(parser, json);
                    if (parser.nextToken() == null) {
                        return json;
                    }
                } catch (final JsonParseException notJson) {
                    // It is plain text.
                }
            }
            final Values plain = new Values();
            plain.format = Format.TEXT;
            plain.scalars.add(text);
            return plain;
        }

        /** A name with dots stands for nested objects. */
        void field(final JsonParser parser, final FilterFields object, final String name)
                throws IOException {
            Values values = null;
            for (final String step : name.split("\\.", -1)) {
                if (!names.contains(step)) {
                    parser.skipChildren();
                    return;
                }
                if (values != null) {
                    budget.spend(STEPS_PER_VALUE);
                    if (values.objects.isEmpty()) {
                        values.objects.add(new FilterFields());
                    }
                }
                values =
                        (values == null ? object : values.objects.get(0))
                                .fields.computeIfAbsent(step, added -> new Values());
            }
            value(parser, values);
        }

        void value(final JsonParser parser, final Values values) throws IOException {
            budget.spend(STEPS_PER_VALUE);
            switch (parser.currentToken()) {
                case START_ARRAY -> {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        value(parser, values);
                    }
                }
                case START_OBJECT -> {
                    final FilterFields object = new FilterFields();
                    values.objects.add(object);
                    for (String name = parser.nextFieldName();
                            name != null;
                            name = parser.nextFieldName()) {
                        parser.nextToken();
                        field(parser, object, name);
                    }
                }
                case VALUE_STRING -> values.scalars.add(parser.getText());
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
                        values.scalars.add(parser.getDecimalValue());
                default -> values.scalars.add(parser.currentToken());
            }
        }
    }
}
