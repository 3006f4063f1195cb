package io.berth.wire;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An XML element of an SBE schema. This minimal parser supports no text, entities or DTDs. It
 * replaces the JDK's parser, which adds 0.1 s to a command's start-up.
 */
final class SchemaElement {
    private final String localName;
    private final Map<String, String> attributes = new HashMap<>();
    private final List<SchemaElement> children = new ArrayList<>();

    private SchemaElement(final String localName) {
        this.localName = localName;
    }

    /** Returns the root element. Throws IllegalArgumentException if the XML is malformed. */
    static SchemaElement parse(final String text) {
        final SchemaElement document = new SchemaElement("");
        final Deque<SchemaElement> open = new ArrayDeque<>(List.of(document));
        int at = text.indexOf('<');
        while (at >= 0) {
            final int end;
            if (text.startsWith("<!--", at)) {
                end = after(text, "-->", at);
            } else if (text.startsWith("<?", at)) {
                end = after(text, "?>", at);
            } else if (text.startsWith("</", at)) {
                end = after(text, ">", at);
                if (!open.pop().localName.equals(localName(text, at + 2))) {
                    throw new IllegalArgumentException("unmatched end tag at " + at);
                }
            } else {
                final SchemaElement element = new SchemaElement(localName(text, at + 1));
                end = element.readAttributes(text, at);
                open.element().children.add(element);
                if (text.charAt(end - 2) != '/') {
                    open.push(element);
                }
            }
            at = text.indexOf('<', end);
        }
        if (open.size() != 1 || document.children.size() != 1) {
            throw new IllegalArgumentException("an element has no end tag");
        }
        return document.children.get(0);
    }

    private int readAttributes(final String text, final int start) {
        int at = start + 1;
        while (at < text.length() && text.charAt(at) != '>') {
            final int equals = text.indexOf('=', at);
            final int tagEnd = text.indexOf('>', at);
            if (equals < 0 || tagEnd < 0 || tagEnd < equals) {
                return after(text, ">", at);
            }
            final char quote = text.charAt(equals + 1);
            final int valueEnd =
                    quote == '"' || quote == '\'' ? text.indexOf(quote, equals + 2) : -1;
            if (valueEnd < 0) {
                throw new IllegalArgumentException("an attribute without a value at " + equals);
            }
            int name = equals;
            while (text.charAt(name - 1) > ' ') {
                name--;
            }
            attributes.put(text.substring(name, equals), text.substring(equals + 2, valueEnd));
            at = valueEnd + 1;
        }
        return after(text, ">", at);
    }

    private static int after(final String text, final String end, final int from) {
        final int found = text.indexOf(end, from);
        if (found < 0) {
            throw new IllegalArgumentException("no " + end + " after " + from);
        }
        return found + end.length();
    }

    private static String localName(final String text, final int start) {
        int end = start;
        int begin = start;
        while (end < text.length() && " \t\r\n/>".indexOf(text.charAt(end)) < 0) {
            if (text.charAt(end++) == ':') {
                begin = end;
            }
        }
        return text.substring(begin, end);
    }

    /** Returns the name without its namespace prefix. */
    String getLocalName() {
        return localName;
    }

    boolean hasAttribute(final String name) {
        return attributes.containsKey(name);
    }

    /** Returns the attribute's value, or an empty string if it is absent. */
    String getAttribute(final String name) {
        return attributes.getOrDefault(name, "");
    }

    List<SchemaElement> children() {
        return children;
    }
}
