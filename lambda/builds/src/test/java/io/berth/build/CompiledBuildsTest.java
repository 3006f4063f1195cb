package io.berth.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.packaging.Archive;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Maven, Gradle and Go on projects whose libraries are modules of their own. */
@Tag("long")
@Tag("concurrent")
class CompiledBuildsTest {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin/java").toString();
    private static final String QUICK_JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private Project project;

    @BeforeEach
    void create(@TempDir final Path scratch) throws IOException {
        project = new Project(scratch);
    }

    private void writeJava() throws IOException {
        project.write(
                "shared/src/main/java/Text.java",
                "public class Text { public static String of() { return \"shared\"; } }");
        project.write(
                "api/src/main/java/App.java",
                "public class App { public static void main(String[] a) { System.out.print(Text.of()); } }");
    }

    private void writePom(final String directory, final String name, final String more)
            throws IOException {
        project.write(
                directory + "/pom.xml",
                """
                <project><modelVersion>4.0.0</modelVersion>
                <groupId>example</groupId><artifactId>%s</artifactId><version>1</version>
                <properties><maven.compiler.source>17</maven.compiler.source>
                <maven.compiler.target>17</maven.compiler.target></properties>%s</project>"""
                        .formatted(name, more));
    }

    @Test
    void shouldBuildAMavenModuleWithItsLibrariesOrAsANamedArtifact() throws Exception {
        project.offer("mvn");
        project.environment.put("MAVEN_OPTS", QUICK_JVM);
        writeJava();
        writePom(
                ".",
                "all",
                "<packaging>pom</packaging><modules><module>shared</module><module>api</module></modules>");
        writePom("shared", "shared", "");
        writePom(
                "api",
                "api",
                "<dependencies><dependency><groupId>example</groupId><artifactId>shared</artifactId><version>1</version></dependency></dependencies>");

        final Archive archive = project.build(project.request("api", "java17", "App.class"));
        assertEquals(List.of("App.class", "lib/example.shared-1.jar"), archive.names());
        assertEquals("shared", project.run(archive, JAVA, "-cp", ".:lib/*", "App"));

        final BuildRequest jar =
                project.request("shared/target/shared-1.jar", "java17", "Text.class");
        assertTrue(project.build(jar).names().contains("Text.class"));

        project.write("shared/src/main/java/Text.java", "public class Text { int a = b; }");
        final BuildFailure failure = assertThrows(BuildFailure.class, () -> project.build(jar));
        assertTrue(
                failure.getMessage().contains(project.root + "/shared/src/main/java/Text.java:[1,"),
                failure::getMessage);
    }

    @Test
    void shouldFindAMavenParentThatListsNoModules() throws Exception {
        project.offer("mvn");
        project.environment.put("MAVEN_OPTS", QUICK_JVM);
        writeJava();
        writePom(".", "all", "<packaging>pom</packaging>");
        writePom(
                "shared",
                "shared",
                "<parent><groupId>example</groupId><artifactId>all</artifactId><version>1</version></parent>");

        assertEquals(
                List.of("Text.class"),
                project.build(project.request("shared", "java17", "Text.class")).names());
    }

    @Test
    void shouldRunGradleOnANewerJdkAndCompileForTheFunctionsVersion() throws Exception {
        project.offer("gradle");
        project.environment.put("GRADLE_USER_HOME", project.environment.get("HOME") + "/.gradle");
        project.write("jdk/release", "JAVA_VERSION=\"11.0.1\"");
        for (final String program : List.of("java", "javac")) {
            project.write(
                            "jdk/bin/" + program,
                            "#!/bin/sh\necho Gradle requires JVM 17 or later to run.; exit 1")
                    .toFile()
                    .setExecutable(true);
        }
        project.environment.put("JAVA_HOME", project.root.resolve("jdk").toString());
        writeJava();
        project.write("shared/gradle.properties", "org.gradle.jvmargs=" + QUICK_JVM);
        project.write("shared/settings.gradle", "");
        project.write("shared/build.gradle", "plugins { id 'java' }");

        final List<Byte> majorVersions = new ArrayList<>();
        project.build(project.request("shared", "java11", "Text.class"))
                .read(name -> true, (name, content) -> majorVersions.add(content[7]));

        assertEquals(List.of((byte) 55), majorVersions);
    }

    @Test
    void shouldBuildAGradleProjectWithItsLibrariesOrAsANamedArtifact() throws Exception {
        project.offer("gradle");
        project.environment.put("GRADLE_USER_HOME", project.environment.get("HOME") + "/.gradle");
        writeJava();
        project.write("gradle.properties", "org.gradle.jvmargs=" + QUICK_JVM);
        project.write("settings.gradle", "include 'shared', 'api'");
        project.write(
                "gradlew", "echo 'Could not find org.gradle.wrapper.GradleWrapperMain'; exit 1");
        project.write("shared/build.gradle", "plugins { id 'java' }");
        project.write(
                "api/build.gradle",
                """
                plugins { id 'java' }
                dependencies { implementation project(':shared') }
                tasks.register('bundle', Zip) { from compileJava; archiveFileName = 'own.zip' }""");

        final Archive archive = project.build(project.request("api", "java17", "App.class"));
        assertEquals(List.of("App.class", "lib/shared.jar"), archive.names());
        assertEquals("shared", project.run(archive, JAVA, "-cp", ".:lib/*", "App"));

        final Archive named =
                project.build(
                        project.request("api/build/distributions/own.zip", "java17", "App.class"));
        assertTrue(named.names().contains("App.class"));
        assertFalse(named.names().contains("lib/shared.jar"));
    }

    @Test
    void shouldCompileAGoProgramThatUsesAnotherModule() throws Exception {
        project.offer("go");
        project.write("text/go.mod", "module text\n");
        project.write("text/text.go", "package text\nconst Hello = \"hello\"\n");
        project.write("app/go.mod", "module app\nrequire text v0.0.0\nreplace text => ../text\n");
        project.write(
                "app/cmd/hello/main.go",
                "package main\nimport \"text\"\nfunc main() { print(text.Hello) }\n");

        final Archive custom =
                project.build(project.request("app/cmd/hello", "provided.al2023", "bootstrap"));
        assertEquals(List.of("bootstrap"), custom.names());
        assertEquals("hello", project.run(custom, "bootstrap"));

        final Archive named = project.build(project.request("app", "go1.x", "bin/hello"));
        assertEquals("hello", project.run(named, "bin/hello"));
    }
}
