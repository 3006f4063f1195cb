package io.berth.architecture;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a class declares and uses, according to its class file. Reading only the constant pool and
 * the declarations is many times faster than building a model of the code.
 *
 * @param origin the directory or jar that holds the class.
 * @param name the binary name, such as {@code java.util.Map$Entry}.
 * @param uses the binary names of the classes in its code, signatures and annotations.
 * @param accesses the fields and methods that its code refers to.
 * @param members the fields and methods that it declares.
 */
record CompiledClass(
        String origin, String name, Set<String> uses, List<Member> accesses, List<Member> members) {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    /** The main classes of all modules on the class path. */
    static final List<CompiledClass> ALL = readAll();

    // The tags of constants, from section 4.4 of the JVM specification.
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;
    private static final int METHOD_HANDLE = 15;
    private static final int METHOD_TYPE = 16;

    /** A field or a method, with a descriptor such as {@code (ILjava/lang/String;)V}. */
    record Member(String owner, String name, String descriptor) {
        String fullName() {
            return owner + "." + name;
        }
    }

    String module() {
        final String directory = origin.substring(0, origin.lastIndexOf("/target/"));
        return directory.substring(directory.lastIndexOf('/') + 1);
    }

    /** Returns the top-level directory of its module. */
    String directory() {
        return ROOT.relativize(Path.of(URI.create(origin))).getName(0).toString();
    }

    boolean isProduct() {
        return !directory().equals("proof");
    }

    static String packageOf(final String className) {
        return className.substring(0, Math.max(0, className.lastIndexOf('.')));
    }

    /** Returns the simple name of the top-level class that is or contains this class. */
    static String topLevelName(final String className) {
        final String name = className.substring(className.lastIndexOf('.') + 1);
        return name.contains("$") ? name.substring(0, name.indexOf('$')) : name;
    }

    private static List<CompiledClass> readAll() {
        final List<CompiledClass> all = new ArrayList<>();
        try {
            for (final URL found :
                    Collections.list(
                            CompiledClass.class.getClassLoader().getResources("io/berth"))) {
                final String origin = found.toString().replaceAll("^jar:|!?/io/berth/?$", "");
                if (origin.matches(".*(/test-classes|-tests\\.jar)")) {
                    continue;
                }
                final Path root = Path.of(URI.create(origin));
                if (Files.isDirectory(root)) {
                    readTree(origin, root, all);
                } else {
                    try (FileSystem jar = FileSystems.newFileSystem(root)) {
                        readTree(origin, jar.getPath("/"), all);
                    }
                }
            }
        } catch (final IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return all;
    }

    private static void readTree(
            final String origin, final Path root, final List<CompiledClass> all)
            throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (final Path file :
                    files.filter(one -> one.toString().endsWith(".class")).toList()) {
                all.add(parse(origin, Files.readAllBytes(file)));
            }
        }
    }

    static CompiledClass parse(final String origin, final byte[] classFile) throws IOException {
        final DataInputStream in = new DataInputStream(new ByteArrayInputStream(classFile));
        in.skipNBytes(8); // the magic number and the version
        final Pool pool = new Pool(in);
        in.skipNBytes(2); // the access flags
        final String name = pool.className(in.readUnsignedShort());
        in.skipNBytes(2); // the superclass and the interfaces are also in the pool
        in.skipNBytes(2L * in.readUnsignedShort());
        final List<Member> members = new ArrayList<>();
        readMembers(in, pool, name, members); // the fields
        readMembers(in, pool, name, members); // the methods
        return new CompiledClass(origin, name, pool.classes(), pool.accesses(), members);
    }

    private static void readMembers(
            final DataInputStream in, final Pool pool, final String owner, final List<Member> all)
            throws IOException {
        for (int members = in.readUnsignedShort(); members > 0; members--) {
            in.skipNBytes(2); // the access flags
            final String name = pool.texts[in.readUnsignedShort()];
            all.add(new Member(owner, name, pool.texts[in.readUnsignedShort()]));
            for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
                in.skipNBytes(2);
                in.skipNBytes(in.readInt());
            }
        }
    }

    /** A constant pool. Each constant is a text, or refers to up to two other constants. */
    private static final class Pool {
        private final int[] tags;
        private final int[] first;
        private final int[] second;
        private final String[] texts;

        Pool(final DataInputStream in) throws IOException {
            tags = new int[in.readUnsignedShort()];
            first = new int[tags.length];
            second = new int[tags.length];
            texts = new String[tags.length];
            for (int i = 1; i < tags.length; i++) {
                tags[i] = in.readUnsignedByte();
                switch (tags[i]) {
                    case UTF8 -> texts[i] = in.readUTF();
                    case CLASS, STRING, METHOD_TYPE -> first[i] = in.readUnsignedShort();
                    case METHOD_HANDLE -> in.skipNBytes(3);
                    case LONG, DOUBLE -> {
                        in.skipNBytes(8);
                        i++; // these take two entries
                    }
                    default -> {
                        first[i] = in.readUnsignedShort();
                        second[i] = in.readUnsignedShort();
                    }
                }
            }
        }

        String className(final int index) {
            return texts[first[index]].replace('/', '.');
        }

        List<Member> accesses() {
            final List<Member> accesses = new ArrayList<>();
            for (int i = 1; i < tags.length; i++) {
                if (tags[i] == FIELD || tags[i] == METHOD || tags[i] == INTERFACE_METHOD) {
                    final int nameAndType = second[i];
                    accesses.add(
                            new Member(
                                    className(first[i]),
                                    texts[first[nameAndType]],
                                    texts[second[nameAndType]]));
                }
            }
            return accesses;
        }

        Set<String> classes() {
            final Set<String> classes = new HashSet<>();
            final boolean[] isLiteral = new boolean[tags.length];
            for (int i = 1; i < tags.length; i++) {
                if (tags[i] == STRING) {
                    isLiteral[first[i]] = true;
                } else if (tags[i] == CLASS && !texts[first[i]].startsWith("[")) {
                    classes.add(className(i));
                }
            }
            for (int i = 1; i < tags.length; i++) {
                if (tags[i] == UTF8 && !isLiteral[i]) {
                    addClassesIn(texts[i], classes);
                }
            }
            return classes;
        }

        /** Descriptors and signatures name a class as {@code Lpackage/Name}, before ; or <. */
        private static void addClassesIn(final String text, final Set<String> classes) {
            int start = -1;
            boolean hasPackage = false;
            for (int i = 0; i < text.length(); i++) {
                final char next = text.charAt(i);
                if (next == ';' || next == '<' || next == ':') {
                    if (start >= 0 && hasPackage) {
                        classes.add(text.substring(start, i).replace('/', '.'));
                    }
                    start = -1;
                    hasPackage = false;
                } else if (next == 'L' && start < 0) {
                    start = i + 1;
                } else if (next == '/') {
                    hasPackage = true;
                }
            }
        }
    }
}
