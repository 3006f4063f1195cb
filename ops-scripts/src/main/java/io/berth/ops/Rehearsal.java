package io.berth.ops;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.jar.JarFile;

/**
 * A training run for the class-data archive of {@code bin/berth}. It runs a command against a
 * socket that never responds, and then loads the classes that a response would need.
 */
final class Rehearsal {
    private static final List<String> WITH_AN_ANSWER =
            List.of(
                    "io/aeron/cluster/client/",
                    "io/aeron/cluster/codecs/",
                    "io/berth/client/",
                    "io/berth/ops/admin/",
                    "io/berth/catalog/",
                    "io/berth/code/",
                    "io/berth/concurrent/",
                    "io/berth/control/",
                    "io/berth/ops/cli/",
                    "io/berth/ops/local/",
                    "io/berth/text/",
                    "io/berth/ops/output/TextTable",
                    "io/berth/schemas/protocol/");

    private Rehearsal() {}

    public static void main(final String[] args) throws IOException {
        final PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            BerthCommand.execute(
                    nowhere,
                    nowhere,
                    "functions",
                    "list",
                    "--connect-timeout",
                    "200ms",
                    "--ingress",
                    "127.0.0.1:" + silent.getLocalPort());
        }
        for (final String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (path.endsWith(".jar")) {
                load(path);
            }
        }
    }

    private static void load(final String path) throws IOException {
        try (JarFile jar = new JarFile(path)) {
            jar.stream()
                    .map(entry -> entry.getName())
                    .filter(name -> name.endsWith(".class"))
                    .filter(name -> WITH_AN_ANSWER.stream().anyMatch(name::startsWith))
                    .forEach(Rehearsal::loadClass);
        }
    }

    private static void loadClass(final String file) {
        final String name = file.substring(0, file.length() - ".class".length());
        try {
            Class.forName(name.replace('/', '.'), false, Rehearsal.class.getClassLoader());
        } catch (final ClassNotFoundException | LinkageError ex) {
            // The class is left out of the archive and loaded on demand.
        }
    }
}
