package io.berth.ops.code;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The header of a class file of any Java version (JVMS 4.1).
 *
 * @param parents the superclass and interfaces, as internal names with slashes.
 */
record ClassHead(boolean isAbstract, List<String> parents) {
    static final ClassHead UNKNOWN = new ClassHead(true, List.of());

    /** Parses the header, or returns {@link #UNKNOWN} if the file is damaged. */
    static ClassHead of(final byte[] file) {
        try {
            return read(new DataInputStream(new ByteArrayInputStream(file)));
        } catch (final IOException damaged) {
            return UNKNOWN;
        }
    }

    private static ClassHead read(final DataInputStream in) throws IOException {
        in.skipNBytes(8); // magic and version
        final Map<Integer, String> texts = new HashMap<>();
        final Map<Integer, Integer> classes = new HashMap<>();
        final int constants = in.readUnsignedShort();
        int index = 1;
        while (index < constants) {
            switch (in.readUnsignedByte()) {
                case 1 -> texts.put(index, in.readUTF());
                case 7 -> classes.put(index, in.readUnsignedShort());
                case 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 5, 6 -> {
                    in.skipNBytes(8);
                    index++; // a long or a double takes two constant pool entries
                }
                default -> in.skipNBytes(4);
            }
            index++;
        }
        final boolean isAbstract = Modifier.isAbstract(in.readUnsignedShort());
        in.skipNBytes(2); // this_class
        final List<Integer> parents = new ArrayList<>(List.of(in.readUnsignedShort()));
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            parents.add(in.readUnsignedShort());
        }
        return new ClassHead(
                isAbstract,
                parents.stream().map(one -> texts.getOrDefault(classes.get(one), "")).toList());
    }
}
