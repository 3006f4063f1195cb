package io.berth.wire;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/**
 * Finds the changes to an SBE schema that the peers, logs or snapshots of a release could not
 * survive. Descriptions may change freely, and only these additions are compatible:
 *
 * <ul>
 *   <li>a field after the last field of a message or group, with a newer {@code sinceVersion};
 *   <li>a group or variable-length data at the very end of a message or group, likewise;
 *   <li>a message with an unused id and a newer {@code sinceVersion};
 *   <li>an unused value at the end of an enum or set;
 *   <li>a type with an unused name.
 * </ul>
 */
final class SchemaComparison {
    private final List<String> problems = new ArrayList<>();
    private final int releasedVersion;
    private final int currentVersion;

    private SchemaComparison(final Element released, final Element current) {
        releasedVersion = Integer.parseInt(released.getAttribute("version"));
        currentVersion = Integer.parseInt(current.getAttribute("version"));
    }

    /** Returns one line for each incompatible change between two schemas, given as XML text. */
    static List<String> incompatibleChanges(final String releasedXml, final String currentXml) {
        final Element released = parse(releasedXml);
        final Element current = parse(currentXml);
        final SchemaComparison comparison = new SchemaComparison(released, current);
        comparison.compareHeaders(released, current);
        comparison.compareTypes(types(released), types(current));
        comparison.compareMessages(children(released, "message"), children(current, "message"));
        return comparison.problems;
    }

    private void compareHeaders(final Element released, final Element current) {
        for (final String attribute : List.of("id", "package", "byteOrder", "headerType")) {
            if (!released.getAttribute(attribute).equals(current.getAttribute(attribute))) {
                problems.add("the schema's " + attribute + " has changed");
            }
        }
        if (currentVersion < releasedVersion) {
            problems.add("the schema's version has gone down");
        }
    }

    private void compareTypes(final List<Element> released, final List<Element> current) {
        requireUnique("types", current, SchemaComparison::name);
        for (final Element before : released) {
            final Element now = named(current, name(before));
            if (now == null) {
                problems.add(name(before) + " is gone");
            } else if (Set.of("enum", "set").contains(before.getLocalName())) {
                requireSame(name(before), signature(before), signature(now));
                comparePrefix(name(before), children(before), children(now));
                requireUnique(name(before), children(now), value -> value.getTextContent().strip());
            } else {
                requireSame(name(before), deepSignature(before), deepSignature(now));
            }
        }
    }

    private void compareMessages(final List<Element> released, final List<Element> current) {
        requireUnique("messages", current, message -> message.getAttribute("id"));
        for (final Element before : released) {
            final Element now = named(current, name(before));
            if (now == null) {
                problems.add(name(before) + " is gone");
            } else {
                compareBlocks(name(before), before, now);
            }
        }
        for (final Element now : current) {
            if (named(released, name(now)) == null) {
                requireNewVersion(name(now), now, releasedVersion + 1);
            }
        }
    }

    /** Compares a message or a group: its fields, then its groups and variable-length data. */
    private void compareBlocks(final String path, final Element released, final Element current) {
        requireSame(path, signature(released), signature(current));

        final List<Element> fields = children(current, "field");
        if (!children(current).subList(0, fields.size()).equals(fields)) {
            problems.add(path + " has a field after a group or variable-length data");
        }
        int leastVersion = releasedVersion + 1;
        for (final Element added : comparePrefix(path, children(released, "field"), fields)) {
            requireNewVersion(path + "." + name(added), added, leastVersion);
            leastVersion = Math.max(leastVersion, sinceVersion(added));
        }

        final List<Element> tailBefore = tail(released);
        final List<Element> tailNow = tail(current);
        if (tailNow.size() < tailBefore.size()
                || !names(tailBefore).equals(names(tailNow.subList(0, tailBefore.size())))) {
            problems.add(path + " has other groups or variable-length data: " + names(tailNow));
            return;
        }
        for (int i = 0; i < tailBefore.size(); i++) {
            compareBlocks(path + "." + name(tailBefore.get(i)), tailBefore.get(i), tailNow.get(i));
        }
        for (final Element added : tailNow.subList(tailBefore.size(), tailNow.size())) {
            requireNewVersion(path + "." + name(added), added, releasedVersion + 1);
        }
    }

    /** Requires the released elements to come first, unchanged, and returns those after them. */
    private List<Element> comparePrefix(
            final String path, final List<Element> released, final List<Element> current) {
        for (int i = 0; i < released.size(); i++) {
            final Element before = released.get(i);
            if (i == current.size() || !signature(before).equals(signature(current.get(i)))) {
                problems.add(path + "." + name(before) + " has changed, moved or gone");
                return List.of();
            }
        }
        return current.subList(released.size(), current.size());
    }

    private void requireNewVersion(final String path, final Element added, final int least) {
        if (sinceVersion(added) < least) {
            problems.add(path + " is new and needs a sinceVersion of at least " + least);
        } else if (sinceVersion(added) > currentVersion) {
            problems.add(path + " has a sinceVersion above the schema's version");
        }
    }

    private void requireSame(final String path, final String released, final String current) {
        if (!released.equals(current)) {
            problems.add(path + " has changed from " + released + " to " + current);
        }
    }

    private void requireUnique(
            final String path, final List<Element> elements, final Function<Element, String> key) {
        final Set<String> seen = new HashSet<>();
        elements.stream()
                .map(key)
                .filter(value -> !seen.add(value))
                .forEach(value -> problems.add(value + " is used twice in " + path));
    }

    private static int sinceVersion(final Element element) {
        final String since = element.getAttribute("sinceVersion");
        return since.isEmpty() ? 0 : Integer.parseInt(since);
    }

    /** The tag, the attributes other than the description, and the text of a leaf. */
    private static String signature(final Element element) {
        final Map<String, String> attributes = new TreeMap<>();
        for (int i = 0; i < element.getAttributes().getLength(); i++) {
            final Node attribute = element.getAttributes().item(i);
            attributes.put(attribute.getNodeName(), attribute.getNodeValue());
        }
        attributes.remove("description");
        return element.getLocalName()
                + attributes
                + (children(element).isEmpty() ? element.getTextContent().strip() : "");
    }

    private static String deepSignature(final Element element) {
        return signature(element)
                + children(element).stream().map(SchemaComparison::deepSignature).toList();
    }

    private static List<Element> types(final Element schema) {
        return children(schema, "types").stream().flatMap(all -> children(all).stream()).toList();
    }

    private static List<Element> tail(final Element block) {
        return children(block).stream().filter(e -> !"field".equals(e.getLocalName())).toList();
    }

    private static Element named(final List<Element> elements, final String name) {
        return elements.stream().filter(e -> name(e).equals(name)).findFirst().orElse(null);
    }

    private static List<String> names(final List<Element> elements) {
        return elements.stream().map(SchemaComparison::name).toList();
    }

    private static String name(final Element element) {
        return element.getAttribute("name");
    }

    private static List<Element> children(final Element parent, final String tag) {
        return children(parent).stream().filter(e -> tag.equals(e.getLocalName())).toList();
    }

    private static List<Element> children(final Element parent) {
        final List<Element> children = new ArrayList<>();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element element) {
                children.add(element);
            }
        }
        return children;
    }

    private static Element parse(final String xml) {
        final DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
        factory.setNamespaceAware(true);
        try {
            return factory.newDocumentBuilder()
                    .parse(new InputSource(new StringReader(xml)))
                    .getDocumentElement();
        } catch (final IOException | ParserConfigurationException | SAXException ex) {
            throw new AssertionError("the schema cannot be parsed", ex);
        }
    }
}
