package io.berth.proof.harness;

import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.schemas.protocol.SandboxKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** Packages a Java handler class as a jar, so that it is deployed like a user's function. */
public final class FunctionJar {
    private FunctionJar() {}

    /** Writes the jar, and returns the change that makes a function run it inside the worker. */
    public static Consumer<FunctionSettings.Draft> asCode(final Path jar, final Class<?> handler) {
        final String code = write(jar, handler);
        return draft -> {
            draft.kind = SandboxKind.HANDLER;
            draft.code = code;
        };
    }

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
