package io.berth.ops.doctor;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Reads a host's kernel files, such as those in /proc and /sys. An unreadable file counts as
 * absent, because containers hide some files and others can vanish during a read.
 */
public final class Host {
    private static final int LONGEST_FILE = 4 << 20;

    private final Path root;

    /** The root is {@code /} for this machine, or another directory for a fake host. */
    public Host(final Path root) {
        this.root = root;
    }

    /** Resolves an absolute path against the host's root. */
    public Path path(final String absolute) {
        return root.resolve(absolute.startsWith("/") ? absolute.substring(1) : absolute);
    }

    /** Returns the file's stripped content, or empty if the file is absent. */
    public Optional<String> text(final String file) {
        // Use a large buffer: the kernel returns a setting only to the first read.
        try (FileInputStream in = new FileInputStream(path(file).toFile())) {
            return Optional.of(
                    new String(in.readNBytes(LONGEST_FILE), StandardCharsets.UTF_8).strip());
        } catch (final IOException ex) {
            return Optional.empty();
        }
    }

    public List<String> lines(final String file) {
        return text(file).map(text -> text.lines().toList()).orElse(List.of());
    }

    public OptionalLong number(final String file) {
        final Optional<String> text = text(file);
        try {
            return text.isPresent()
                    ? OptionalLong.of(Long.parseLong(text.get()))
                    : OptionalLong.empty();
        } catch (final NumberFormatException ex) {
            return OptionalLong.empty();
        }
    }

    /** Returns the value on the first line that starts with the key and a colon or space. */
    public Optional<String> field(final String file, final String key) {
        for (final String line : lines(file)) {
            if (line.startsWith(key)
                    && line.length() > key.length()
                    && !Character.isLetterOrDigit(line.charAt(key.length()))) {
                final String rest = line.substring(key.length()).strip();
                return Optional.of(rest.startsWith(":") ? rest.substring(1).strip() : rest);
            }
        }
        return Optional.empty();
    }

    /** Reads a field in kB from a file such as {@code /proc/meminfo}, and returns it in bytes. */
    public OptionalLong kibibytes(final String file, final String key) {
        final Optional<String> value = field(file, key);
        try {
            return value.isPresent()
                    ? OptionalLong.of(Long.parseLong(value.get().replace("kB", "").strip()) << 10)
                    : OptionalLong.empty();
        } catch (final NumberFormatException ex) {
            return OptionalLong.empty();
        }
    }

    /** Returns the sorted names in a directory, or an empty list if it is absent. */
    public List<String> names(final String directory) {
        try (Stream<Path> entries = Files.list(path(directory))) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        } catch (final IOException ex) {
            return List.of();
        }
    }

    public boolean exists(final String file) {
        return Files.exists(path(file));
    }

    /** Returns the bracketed choice in a file such as {@code always [madvise] never}. */
    public Optional<String> chosen(final String file) {
        final Optional<String> text = text(file);
        if (text.isEmpty()) {
            return text;
        }
        final int open = text.get().indexOf('[');
        final int close = text.get().indexOf(']', open + 1);
        return open < 0 || close < 0 ? text : Optional.of(text.get().substring(open + 1, close));
    }

    /** Returns the pids of processes that run one of these programs. */
    public List<String> processes(final List<String> programs) {
        return allProcesses().stream()
                .filter(pid -> programs.contains(text("/proc/" + pid + "/comm").orElse("")))
                .toList();
    }

    public List<String> arguments(final String pid) {
        return List.of(text("/proc/" + pid + "/cmdline").orElse("").split("\0"));
    }

    /** Returns the pids of processes whose arguments include this main class. */
    public List<String> javaProcesses(final String mainClass) {
        return allProcesses().stream().filter(pid -> arguments(pid).contains(mainClass)).toList();
    }

    private List<String> allProcesses() {
        return names("/proc").stream().filter(name -> name.matches("[0-9]+")).toList();
    }

    /** Expands a CPU list such as {@code 0-3,8}. */
    static List<Integer> processors(final String list) {
        final List<Integer> numbers = new ArrayList<>();
        for (final String part : list.split(",")) {
            final String[] ends = part.strip().split("-");
            try {
                final int first = Integer.parseInt(ends[0]);
                final int last = Integer.parseInt(ends[ends.length - 1]);
                for (int number = first; number <= last && numbers.size() < 65_536; number++) {
                    numbers.add(number);
                }
            } catch (final NumberFormatException ex) {
                return List.copyOf(numbers);
            }
        }
        return List.copyOf(numbers);
    }
}
