import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/**
 * Run by the build on the generated codecs: each encoder writes the version since which its message
 * looks as it does, not the newest of the schema, so that peers of that version go on reading it.
 *
 * <p>The arguments are the generator's output directory, the directory of the schemas, and the
 * directory to which the finished codecs are moved.
 */
final class EncoderVersions {
    private static final String JAVA = "(?<before> SCHEMA_VERSION = )\\d+";
    private static final String CPP =
            "(?<before>(?:SBE_SCHEMA_VERSION = "
                    + "|sbeSchemaVersion\\(\\) SBE_NOEXCEPT\\s{1,9}\\{\\s{1,9}return )"
                    + "static_cast<std::uint16_t>\\()\\d+";

    private EncoderVersions() {}

    public static void main(final String... args) throws Exception {
        try (DirectoryStream<Path> schemas = Files.newDirectoryStream(Path.of(args[1]), "*.xml")) {
            for (final Path schema : schemas) {
                rewrite(
                        Path.of(args[0]),
                        DocumentBuilderFactory.newInstance()
                                .newDocumentBuilder()
                                .parse(schema.toFile())
                                .getDocumentElement());
            }
        }
        moveChanged(Path.of(args[0]), Path.of(args[2]));
    }

    /** An unchanged codec keeps its modification time, or Maven would recompile every module. */
    private static void moveChanged(final Path from, final Path to) throws IOException {
        Files.createDirectories(to);
        for (final Path file : filesIn(to)) {
            if (!Files.exists(from.resolve(file))) {
                Files.delete(to.resolve(file));
            }
        }
        for (final Path file : filesIn(from)) {
            final Path target = to.resolve(file);
            if (Files.exists(target) && Files.mismatch(from.resolve(file), target) < 0) {
                Files.delete(from.resolve(file));
            } else {
                Files.createDirectories(target.getParent());
                Files.move(from.resolve(file), target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static List<Path> filesIn(final Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.filter(Files::isRegularFile).map(directory::relativize).toList();
        }
    }

    private static void rewrite(final Path codecs, final Element schema) throws IOException {
        final String codecPackage = schema.getAttribute("package");
        final NodeList messages = schema.getElementsByTagName("sbe:message");
        for (int i = 0; i < messages.getLength(); i++) {
            final Element message = (Element) messages.item(i);
            final String name = message.getAttribute("name");
            final String version = Integer.toString(newest(message, 1));
            replace(
                    codecs.resolve(codecPackage.replace('.', '/')).resolve(name + "Encoder.java"),
                    JAVA,
                    version);
            replace(
                    codecs.resolve(codecPackage.replace('.', '_')).resolve(name + ".h"),
                    CPP,
                    version);
        }
    }

    private static int newest(final Element element, final int atLeast) {
        final String since = element.getAttribute("sinceVersion");
        int version = since.isEmpty() ? atLeast : Math.max(atLeast, Integer.parseInt(since));
        for (Node child = element.getFirstChild(); child != null; child = child.getNextSibling()) {
            version = child instanceof Element inner ? newest(inner, version) : version;
        }
        return version;
    }

    private static void replace(final Path codec, final String pattern, final String version)
            throws IOException {
        if (Files.exists(codec)) {
            Files.writeString(
                    codec, Files.readString(codec).replaceAll(pattern, "${before}" + version));
        }
    }
}
