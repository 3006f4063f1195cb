import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies jars without their native libraries for systems other than Linux. The remaining entries
 * are not compressed again, so this is quick. Arguments: the directory to write to, a class path,
 * and the names of the artifacts to copy if it has them.
 */
public final class LinuxJars {
    private static final Pattern FOREIGN =
            Pattern.compile(
                    "(?i)/((aix|darwin|\\w+bsd|sunos)(-[\\w-]+)?|(android|win32)-[\\w-]+|mac|win|windows)(/|$)");

    public static void main(final String[] args) throws IOException {
        final Path target = Files.createDirectories(Path.of(args[0]));
        for (final File stale : target.toFile().listFiles()) {
            Files.delete(stale.toPath());
        }
        for (final String entry : args[1].split(File.pathSeparator)) {
            final Path jar = Path.of(entry);
            final String name = jar.getFileName().toString();
            if (Stream.of(args).skip(2).anyMatch(name::startsWith)) {
                strip(Files.copy(jar, target.resolve(name)));
            }
        }
    }

    private static void strip(final Path jar) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar);
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            for (final Path entry : entries.sorted(Comparator.reverseOrder()).toList()) {
                if (FOREIGN.matcher(entry.toString()).find()) {
                    Files.delete(entry);
                }
            }
        }
    }
}
