package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.config.OpenJars;
import io.berth.manifest.FunctionRuntime;
import io.berth.packaging.RuntimeChoice;
import io.berth.worker.jvm.ArchiveMain;
import io.berth.worker.jvm.CLibrary;
import io.berth.worker.jvm.SpareMain;
import io.berth.worker.jvm.WarmUp;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Java, with Lambda's runtime client. */
class JavaRuntime implements ManagedRuntime {
    private static final String LIBRARY = "libaws-lambda-jni.so";

    /** The first version that can load Berth's own classes. */
    static final int OWN_RELEASE = 17;

    /** What the JVM or its launcher reads before the main class runs. */
    private static final Pattern AT_START = Pattern.compile("_?JAVA_.*|JDK_.*|TZ|TMPDIR");

    /** One class from each jar of AWS's runtime client, used to locate the jars. */
    private static final List<String> CLIENT =
            List.of(
                    WrappedMain.CLIENT,
                    "com.amazonaws.services.lambda.runtime.Context",
                    "com.amazonaws.services.lambda.runtime.serialization.PojoSerializer",
                    "software.amazon.awssdk.utilslite.SdkInternalThreadLocal");

    @Override
    public List<String> names() {
        return List.of("java");
    }

    @Override
    public List<Path> defaults() {
        return List.of(Interpreter.OWN_JAVA);
    }

    @Override
    public List<Path> discover() {
        final List<Path> found = new ArrayList<>(HostPrograms.matchingOnPath("java"));
        found.addAll(
                HostPrograms.installedIn(
                        "java",
                        "/usr/lib/jvm",
                        HostPrograms.under("SDKMAN_DIR", ".sdkman", "candidates/java"),
                        HostPrograms.under("ASDF_DATA_DIR", ".asdf", "installs/java")));
        return found;
    }

    @Override
    public String readVersion(final Path realProgram) throws IOException {
        final Path home = realProgram.getParent().getParent();
        if (home == null) {
            return "";
        }
        final Path release = (home.endsWith("jre") ? home.getParent() : home).resolve("release");
        if (!Files.exists(release)) {
            // Java 8 is the last to have this jar, and does not know the option --version.
            return Files.exists(release.resolveSibling("jre/lib/rt.jar"))
                            || Files.exists(home.resolve("lib/rt.jar"))
                    ? "8"
                    : "";
        }
        return Files.readAllLines(release, ISO_8859_1).stream()
                .filter(line -> line.startsWith("JAVA_VERSION="))
                .findFirst()
                .orElse("");
    }

    @Override
    public Interpreter probe(final Path program) throws IOException {
        if (program.equals(Interpreter.OWN_JAVA)) {
            return of(program.getParent().getParent(), Runtime.version().toString());
        }
        final List<String> properties =
                HostPrograms.ask(
                        "java.", program.toString(), "-XshowSettings:properties", "-version");
        final String home = value(properties, "home = ");
        if (home.isEmpty()) {
            throw new IOException(program + " does not work: " + properties.get(0));
        }
        return of(Path.of(home), value(properties, "specification.version = "));
    }

    private static String value(final List<String> properties, final String prefix) {
        return properties.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .findFirst()
                .orElse("");
    }

    private static Interpreter of(final Path home, final String version) {
        return new Interpreter(
                home.resolve("bin/java"), FunctionRuntime.JAVA.versionIn(version), List.of(home));
    }

    /** Also extracts the native library, which the client would unpack to /tmp on every start. */
    @Override
    public void writeBootstrap(final Interpreter interpreter, final Path directory)
            throws IOException {
        final Path maps = Path.of("/proc/self/maps");
        if (!Files.exists(maps)) {
            throw new IOException("Lambda's client for Java runs on Linux only");
        }
        final String system =
                Files.readString(maps, ISO_8859_1).contains("/ld-musl") ? "linux_musl" : "linux";
        final String processor = RuntimeSettings.ARCHITECTURE.replace("arm64", "aarch_64");
        Bootstraps.copy(
                "/jni/libaws-lambda-jni." + system + "-" + processor + ".so",
                directory.resolve(LIBRARY));
        for (final String name : CLIENT) {
            try {
                final Class<?> member = Class.forName(name, false, getClass().getClassLoader());
                final Path jar =
                        Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
                OpenJars.copy(jar, directory.resolve(jar.getFileName()));
            } catch (final ClassNotFoundException | URISyntaxException problem) {
                throw new IOException("the worker's class path lacks " + name, problem);
            }
        }
        Bootstraps.copyClasses(directory, WrappedMain.class);
        OldSdks.writeForJava(directory);
        if (release(interpreter) >= OWN_RELEASE) {
            // Classes can be archived only if the class path has no directory.
            Bootstraps.packClasses(
                    directory.resolve("berth-start.jar"),
                    ArchiveMain.class,
                    CLibrary.class,
                    SpareMain.class,
                    WarmUp.class);
        }
        JavaArchives.prepare(interpreter, directory);
    }

    @Override
    public List<String> command(final SandboxDraft site, final Interpreter interpreter)
            throws NoEntryPoint {
        final String className = site.manifest.handler().split("::", 2)[0];
        final boolean isWrapped = !site.given(RuntimeChoice.WRAPPER).isBlank();
        final boolean hasOnlyCode = site.layers == null && site.defaultLayer == null;
        if (!isWrapped && hasOnlyCode && HandlerClass.isMissing(site.code, className)) {
            throw new NoEntryPoint(
                    "the code has no class " + className + " in its root, *.jar or lib/*.jar");
        }
        final String hooks = OldSdks.classPathOf(site, interpreter);
        final boolean needsClassPath = needsClassPath(site) || !hooks.isEmpty();
        final List<String> command = jvm(site, interpreter);
        if (!isWrapped) {
            command.addAll(JavaArchives.options(site, interpreter, !needsClassPath));
        }
        command.addAll(clientOptions(interpreter, site.runtimeRoot));
        final String classPath =
                site.runtimeRoot + "/*" + (needsClassPath ? ":*:" + libraries(site) + hooks : "");
        command.add("-cp");
        command.addAll(
                isWrapped && release(interpreter) >= OWN_RELEASE
                        ? List.of(site.runtimeRoot + ":" + classPath, WrappedMain.class.getName())
                        : List.of(classPath, WrappedMain.CLIENT, site.manifest.handler()));
        return command;
    }

    /**
     * A running JVM cannot change its class path or its archive, and before Java 22 it cannot set
     * the environment that its child processes and native libraries see.
     */
    @Override
    public SpareCommand spare(
            final SandboxDraft site, final Interpreter interpreter, final List<String> command) {
        if (release(interpreter) < CLibrary.RELEASE
                || !command.contains(site.runtimeRoot + "/*")
                || JavaArchives.usesOwn(site, command)) {
            return null;
        }
        final List<String> spare =
                new ArrayList<>(command.subList(0, command.indexOf(WrappedMain.CLIENT)));
        spare.add(SpareMain.class.getName());
        return new SpareCommand(spare, Map.of());
    }

    @Override
    public boolean readsAtStart(final String variable) {
        return AT_START.matcher(variable).matches();
    }

    /** Returns the JVM's feature release, such as 17, or 0 if it is unknown. */
    static int release(final Interpreter interpreter) {
        return Integer.parseInt("0" + interpreter.version());
    }

    /** Returns the options that Lambda's client needs. */
    static List<String> clientOptions(final Interpreter interpreter, final String runtimeRoot) {
        final List<String> options = new ArrayList<>();
        if (release(interpreter) > 8) {
            options.add("--add-opens=java.base/java.util=ALL-UNNAMED");
        }
        if (release(interpreter) >= OWN_RELEASE) {
            options.add("--enable-native-access=ALL-UNNAMED");
        }
        options.add(
                "-Dcom.amazonaws.services.lambda.runtime.api.client.runtimeapi.NativeClient.JNI="
                        + runtimeRoot
                        + "/"
                        + LIBRARY);
        return options;
    }

    /**
     * The client loads the code, its {@code lib} and {@code /opt/java/lib} in a child class loader.
     * If there are other jars, everything goes on the class path, so that all classes see each
     * other and the function's come first.
     */
    private static boolean needsClassPath(final SandboxDraft site) {
        return !site.inDefaultLayer(List.of("java/lib")).isEmpty()
                || site.layers != null && !site.isIsolated()
                || HostPrograms.list(site.code).stream()
                        .anyMatch(
                                file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".jar"));
    }

    /** Returns the class path of the code's classes and {@code lib}, and of the layers. */
    static String libraries(final SandboxDraft site) {
        final StringBuilder path = new StringBuilder(".:lib/*");
        site.inLayers(List.of("java/lib"))
                .forEach(jars -> path.append(':').append(jars).append("/*"));
        site.inDefaultLayer(List.of("java/lib"))
                .forEach(jars -> path.append(':').append(jars).append("/*"));
        return path.toString();
    }

    /** Returns the start of the command, without options that the function sets itself. */
    static List<String> jvm(final SandboxDraft site, final Interpreter interpreter) {
        final String java = interpreter.program().toString();
        final String tmp = site.given("TMPDIR");
        // The JVM ignores TMPDIR. Without namespaces only the launcher knows it, so a shell reads
        // it.
        final List<String> command =
                new ArrayList<>(
                        site.isIsolated()
                                ? List.of(
                                        java, "-Djava.io.tmpdir=" + (tmp.isEmpty() ? "/tmp" : tmp))
                                : List.of(
                                        "/bin/sh",
                                        "-c",
                                        "exec \"$0\" -Djava.io.tmpdir=\"$TMPDIR\" \"$@\"",
                                        java));
        command.add("-XX:-UsePerfData");
        final String given = site.given("JAVA_TOOL_OPTIONS");
        command.addAll(heapOptions(given, site.heapMb()));
        if (!given.matches("(?s).*\\+Use\\w+GC\\b.*")) {
            command.add("-XX:+UseSerialGC");
        }
        if (site.trusted != null && !given.contains("javax.net.ssl.trustStore")) {
            command.add(
                    "-Djavax.net.ssl.trustStore=" + site.trusted.resolve(FunctionTrust.JAVA_STORE));
        }
        if (!given.contains("Tiered")) {
            command.add("-XX:TieredStopAtLevel=1");
        }
        return command;
    }

    /** Returns only the heap options that the function does not set, so as not to override it. */
    static List<String> heapOptions(final String given, final int heapMb) {
        if (given.matches("(?s).*-(Xmx|XX:MaxHeapSize=).*")) {
            return List.of();
        }
        final String most = "-Xmx" + heapMb + "m";
        return given.matches("(?s).*-(Xms|XX:InitialHeapSize=).*")
                ? List.of(most)
                : List.of("-Xms" + heapMb / 4 + "m", most);
    }
}
