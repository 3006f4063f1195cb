package io.berth.wire;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Reads the layout of every message from an SBE schema, for each schema version from 1 on. It
 * supports the part of SBE 1.0 that Berth's schemas use: primitive and array types, composites with
 * references and offsets, enums, sets, nested groups, variable data, explicit block lengths and
 * constants. Anything else throws, because a schema is part of the program.
 */
final class SchemaLayouts {
    private static final Set<String> UNSIGNED = Set.of("uint8", "uint16", "uint32");
    private static final long MAX_UINT8 = 0xFEL;
    private static final long MAX_UINT16 = 0xFFFEL;
    private static final long MAX_UINT32 = 0xFFFF_FFFEL;

    private final String name;
    private final Map<String, SchemaElement> typesByName = new HashMap<>();
    private final List<Int2ObjectHashMap<BlockLayout>> layoutsByVersion = new ArrayList<>();
    private final int schemaId;
    private final int version;

    private SchemaLayouts(final String name, final SchemaElement schema) {
        this.name = name;
        schemaId = intAttribute(schema, "id", 0);
        version = intAttribute(schema, "version", 0);
        if (!"littleEndian".equals(attribute(schema, "byteOrder", "littleEndian"))) {
            throw unsupported("byte order");
        }
        for (final SchemaElement types : children(schema, "types")) {
            for (final SchemaElement type : children(types, null)) {
                typesByName.put(type.getAttribute("name"), type);
            }
        }
        checkHeader(attribute(schema, "headerType", "messageHeader"));
        for (final SchemaElement message : children(schema, "message")) {
            checkOrder(message);
        }
        for (int of = 1; of <= version; of++) {
            final Int2ObjectHashMap<BlockLayout> layoutByTemplate = new Int2ObjectHashMap<>();
            for (final SchemaElement message : childrenOf(schema, "message", of)) {
                layoutByTemplate.put(intAttribute(message, "id", 0), readBlock(message, of));
            }
            layoutsByVersion.add(layoutByTemplate);
        }
    }

    static SchemaLayouts fromResource(final String resource) {
        try (InputStream in = SchemaLayouts.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException("schema " + resource + " is not on the class path");
            }
            return read(resource, in);
        } catch (final IOException ex) {
            throw new IllegalStateException(
                    "schema " + resource + " can't be read: " + ex.getMessage(), ex);
        }
    }

    static SchemaLayouts read(final String name, final InputStream in) throws IOException {
        try {
            return new SchemaLayouts(
                    name,
                    SchemaElement.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8)));
        } catch (final IllegalArgumentException ex) {
            throw new IllegalStateException(
                    "schema " + name + " does not parse: " + ex.getMessage(), ex);
        }
    }

    int schemaId() {
        return schemaId;
    }

    int version() {
        return version;
    }

    /** Returns the layouts in a schema version, from 1 to the newest. */
    Int2ObjectHashMap<BlockLayout> layoutByTemplate(final int ofVersion) {
        return layoutsByVersion.get(ofVersion - 1);
    }

    private void checkHeader(final String headerType) {
        final Composite header = composite(headerType);
        final String[] members = {"blockLength", "templateId", "schemaId", "version"};
        for (int i = 0; i < members.length; i++) {
            if (!new BlockLayout.Number(2 * i, 2).equals(header.number(members[i]))) {
                throw unsupported("message header, member " + members[i]);
            }
        }
        if (header.length != StructureCheck.HEADER_LENGTH) {
            throw unsupported("length of the message header");
        }
    }

    /** Checks that newer fields, groups and variable data follow the older ones of their kind. */
    private void checkOrder(final SchemaElement block) {
        final Map<String, Integer> newest = new HashMap<>();
        for (final SchemaElement child : children(block, null)) {
            final int since = intAttribute(child, "sinceVersion", 0);
            if (since < newest.getOrDefault(child.getLocalName(), 0) || since > version) {
                throw unsupported(
                        "sinceVersion of "
                                + child.getAttribute("name")
                                + ": additions must come last and not be newer than the schema");
            }
            newest.put(child.getLocalName(), since);
            if ("group".equals(child.getLocalName())) {
                checkOrder(child);
            }
        }
    }

    private BlockLayout readBlock(final SchemaElement element, final int ofVersion) {
        int fieldsEnd = 0;
        final Map<String, BlockLayout.Field> fields = new HashMap<>();
        final List<BlockLayout.Group> groups = new ArrayList<>();
        final List<BlockLayout.VarData> varData = new ArrayList<>();
        for (final SchemaElement child : childrenOf(element, null, ofVersion)) {
            switch (child.getLocalName()) {
                case "field" -> {
                    final int offset = intAttribute(child, "offset", fieldsEnd);
                    final int length = fieldLength(child);
                    fields.put(child.getAttribute("name"), new BlockLayout.Field(offset, length));
                    fieldsEnd = offset + length;
                }
                case "group" -> groups.add(readGroup(child, ofVersion));
                case "data" -> varData.add(readVarData(child));
                default -> throw unsupported("element " + child.getLocalName());
            }
        }
        return new BlockLayout(
                intAttribute(element, "blockLength", fieldsEnd), fields, groups, varData);
    }

    private BlockLayout.Group readGroup(final SchemaElement element, final int ofVersion) {
        final Composite dimensions =
                composite(attribute(element, "dimensionType", "groupSizeEncoding"));
        return new BlockLayout.Group(
                element.getAttribute("name"),
                dimensions.length,
                dimensions.number("blockLength"),
                dimensions.number("numInGroup"),
                dimensions.min("numInGroup"),
                dimensions.max("numInGroup"),
                readBlock(element, ofVersion));
    }

    private BlockLayout.VarData readVarData(final SchemaElement element) {
        final Composite type = composite(element.getAttribute("type"));
        return new BlockLayout.VarData(
                element.getAttribute("name"),
                type.length,
                type.number("length"),
                type.max("length"));
    }

    private int fieldLength(final SchemaElement field) {
        if ("constant".equals(field.getAttribute("presence"))) {
            return 0;
        }
        final String type = field.getAttribute("type");
        final SchemaElement declared = typesByName.get(type);
        return declared == null ? primitiveLength(type) : length(declared);
    }

    private int length(final SchemaElement type) {
        return switch (type.getLocalName()) {
            case "type" ->
                    "constant".equals(type.getAttribute("presence"))
                            ? 0
                            : primitiveLength(type.getAttribute("primitiveType"))
                                    * intAttribute(type, "length", 1);
            case "enum", "set" -> encodingLength(type.getAttribute("encodingType"));
            case "composite" -> new Composite(type).length;
            case "ref" -> length(declared(type.getAttribute("type")));
            default -> throw unsupported("type " + type.getLocalName());
        };
    }

    private int encodingLength(final String encodingType) {
        final SchemaElement declared = typesByName.get(encodingType);
        return declared == null ? primitiveLength(encodingType) : length(declared);
    }

    private int primitiveLength(final String primitive) {
        return switch (primitive) {
            case "char", "int8", "uint8" -> 1;
            case "int16", "uint16" -> 2;
            case "int32", "uint32", "float" -> 4;
            case "int64", "uint64", "double" -> 8;
            default -> throw unsupported("primitive type " + primitive);
        };
    }

    private SchemaElement declared(final String type) {
        final SchemaElement element = typesByName.get(type);
        if (element == null) {
            throw unsupported("reference to " + type);
        }
        return element;
    }

    private Composite composite(final String type) {
        return new Composite(declared(type));
    }

    private IllegalStateException unsupported(final String what) {
        return new IllegalStateException(
                "schema " + name + " has a feature that the structure check lacks: " + what);
    }

    /** Returns the child elements, except those added after this schema version. */
    private static List<SchemaElement> childrenOf(
            final SchemaElement parent, final String localName, final int ofVersion) {
        final List<SchemaElement> elements = children(parent, localName);
        elements.removeIf(element -> intAttribute(element, "sinceVersion", 0) > ofVersion);
        return elements;
    }

    private static List<SchemaElement> children(
            final SchemaElement parent, final String localName) {
        final List<SchemaElement> elements = new ArrayList<>();
        for (final SchemaElement element : parent.children()) {
            if (localName == null || localName.equals(element.getLocalName())) {
                elements.add(element);
            }
        }
        return elements;
    }

    private static String attribute(
            final SchemaElement element, final String attribute, final String ifAbsent) {
        return element.hasAttribute(attribute) ? element.getAttribute(attribute) : ifAbsent;
    }

    private static int intAttribute(
            final SchemaElement element, final String attribute, final int ifAbsent) {
        return element.hasAttribute(attribute)
                ? Integer.parseInt(element.getAttribute(attribute))
                : ifAbsent;
    }

    /** A composite with the offsets of its members. */
    private final class Composite {
        private final Map<String, SchemaElement> members = new HashMap<>();
        private final Map<String, Integer> offsets = new HashMap<>();
        private final int length;

        Composite(final SchemaElement element) {
            int end = 0;
            for (final SchemaElement member : children(element, null)) {
                final int offset = intAttribute(member, "offset", end);
                members.put(member.getAttribute("name"), member);
                offsets.put(member.getAttribute("name"), offset);
                end = offset + length(member);
            }
            length = end;
        }

        BlockLayout.Number number(final String member) {
            final SchemaElement type = members.get(member);
            if (type == null || !UNSIGNED.contains(type.getAttribute("primitiveType"))) {
                throw unsupported("composite without an unsigned " + member);
            }
            return new BlockLayout.Number(offsets.get(member), length(type));
        }

        long min(final String member) {
            return Long.parseLong(attribute(members.get(member), "minValue", "0"));
        }

        long max(final String member) {
            final SchemaElement type = members.get(member);
            final long ofType =
                    switch (type.getAttribute("primitiveType")) {
                        case "uint8" -> MAX_UINT8;
                        case "uint16" -> MAX_UINT16;
                        default -> MAX_UINT32;
                    };
            return Long.parseLong(attribute(type, "maxValue", Long.toString(ofType)));
        }
    }
}
