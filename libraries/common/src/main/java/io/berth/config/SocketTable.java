package io.berth.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.StringTokenizer;
import java.util.function.IntPredicate;

/** Reads one of Linux's lists of sockets, such as {@code /proc/net/tcp}. */
final class SocketTable {
    private static final int WORD_DIGITS = 8;

    /** The columns between the remote address and the user: state, queues, timer and retries. */
    private static final int COLUMNS_BEFORE_USER = 4;

    /** A socket that a process has open. An IPv4 address of an IPv6 socket appears as IPv4. */
    record Entry(InetSocketAddress local, InetSocketAddress remote, long user) {}

    private SocketTable() {}

    /** Returns the sockets with one of these local ports, or none if the list cannot be read. */
    static List<Entry> read(final Path table, final IntPredicate ports) {
        final List<Entry> entries = new ArrayList<>();
        try (BufferedReader lines = Files.newBufferedReader(table, ISO_8859_1)) {
            lines.readLine();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                add(new StringTokenizer(line), ports, entries);
            }
        } catch (final IOException withoutIpv6) {
            return List.of();
        }
        return entries;
    }

    private static void add(
            final StringTokenizer columns, final IntPredicate ports, final List<Entry> entries)
            throws IOException {
        columns.nextToken();
        final String local = columns.nextToken();
        if (!ports.test(port(local))) {
            return;
        }
        final String remote = columns.nextToken();
        for (int i = 0; i < COLUMNS_BEFORE_USER; i++) {
            columns.nextToken();
        }
        final long user = Long.parseLong(columns.nextToken());
        columns.nextToken();
        // A socket that its process has closed has no inode, and is listed as root's.
        if (!columns.nextToken().equals("0")) {
            entries.add(new Entry(address(local), address(remote), user));
        }
    }

    private static int port(final String column) {
        return HexFormat.fromHexDigits(column, column.indexOf(':') + 1, column.length());
    }

    private static InetSocketAddress address(final String column) throws IOException {
        final int digits = column.indexOf(':');
        final ByteBuffer bytes = ByteBuffer.allocate(digits / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < digits; at += WORD_DIGITS) {
            bytes.putInt(HexFormat.fromHexDigits(column, at, at + WORD_DIGITS));
        }
        return new InetSocketAddress(InetAddress.getByAddress(bytes.array()), port(column));
    }
}
