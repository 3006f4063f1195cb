package io.berth.proof.harness;

import io.berth.errors.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** Packages a Java handler class as a jar, so that it is deployed like a user's function. */
public final class FunctionJar {
    private FunctionJar() {}

    /** Writes a self-contained class into a jar, and returns the code reference "path#class". */
    public static String write(final Path jar, final Class<?> handler) {
        final String entry = handler.getName().replace('.', '/') + ".class";
        try (InputStream in = handler.getResourceAsStream("/" + entry);
                JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            if (in == null) {
                throw new Failure("no class " + entry + " to put in a jar");
            }
            out.putNextEntry(new JarEntry(entry));
            in.transferTo(out);
            out.closeEntry();
        } catch (final IOException ex) {
            throw new Failure("cannot create " + jar + ": " + ex.getMessage(), ex);
        }
        return jar + "#" + handler.getName();
    }
}
