package io.berth.packaging;

import io.berth.code.BadCode;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;

/**
 * One entry of an image's layer.
 *
 * @param name the path from the image's root, without a leading slash, {@code .} or {@code ..}. It
 *     may pass through links.
 * @param target the destination of a link, and otherwise empty.
 */
record LayerEntry(Kind kind, String name, String target) {
    /** Leaves room for the worker's directory within the kernel's limit of 4,096 bytes. */
    static final int MAX_PATH_BYTES = 2_048;

    static final int MAX_DEPTH = 128;
    private static final int MAX_NAME_BYTES = 255;

    enum Kind {
        FILE,
        DIRECTORY,
        SYMBOLIC_LINK,
        HARD_LINK,
        /** A device or a pipe. It replaces what lower layers have, but is not created. */
        SPECIAL
    }

    /** Resolves {@code .} and {@code ..} as text. As in the kernel, the root is its own parent. */
    static String clean(final String path) {
        final Deque<String> names = new ArrayDeque<>();
        for (final String name : check(path).split("/")) {
            if (name.equals("..")) {
                names.pollLast();
            } else if (!name.isEmpty() && !name.equals(".")) {
                names.add(name);
            }
        }
        return String.join("/", names);
    }

    /** Returns the path, or throws {@link BadCode} if it exceeds a limit. */
    static String check(final String path) {
        final String[] names = path.split("/");
        if (length(path) > MAX_PATH_BYTES
                || names.length > MAX_DEPTH
                || path.indexOf('\0') >= 0
                || Stream.of(names).anyMatch(name -> length(name) > MAX_NAME_BYTES)) {
            throw new BadCode(
                    "a path in an image has at most %d bytes, %d levels and %d bytes in each level, and no zero byte: rename '%.100s'"
                            .formatted(MAX_PATH_BYTES, MAX_DEPTH, MAX_NAME_BYTES, path));
        }
        return path;
    }

    private static int length(final String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    void writeTo(final DataOutput out) throws IOException {
        out.writeByte(kind.ordinal());
        out.writeUTF(name);
        out.writeUTF(target);
    }

    static LayerEntry readFrom(final DataInput in) throws IOException {
        return new LayerEntry(Kind.values()[in.readByte()], in.readUTF(), in.readUTF());
    }
}
