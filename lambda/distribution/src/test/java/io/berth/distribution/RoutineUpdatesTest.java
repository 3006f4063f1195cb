package io.berth.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Updates Java and Berth on a host whose services keep running. */
@Tag("long")
@Timeout(900)
class RoutineUpdatesTest {
    /** Builds a package whose own jars have another version in their names. */
    private static final String NEXT_PACKAGE =
            """
            dpkg-deb --raw-extract /run/berth.deb next
            for jar in next/usr/share/berth/lib/worker-*.jar; do mv "$jar" "${jar%/*}/worker-0.0.jar"; done
            rm next/DEBIAN/md5sums
            dpkg-deb -Znone --build next /run/berth.deb
            """;

    private static final String FUNCTIONS =
            """
            mkdir python java
            echo 'def run(event, context): return 7' >python/Seven.py
            echo 'public class Seven { public int run(Object event) { return 7; } }' >Seven.java
            "$BERTH_JAVA_HOME/bin/javac" --release 17 -d java Seven.java
            """;

    @TempDir private Path directory;

    @Test
    void shouldStartTheFirstSandboxOfEachRuntimeAfterJavaAndTheJarsAreReplaced() throws Exception {
        assumeTrue(System.getProperty("java.home").startsWith("/usr/"), "Java is not below /usr");
        try (TestHost host = new TestHost(directory, "022")) {
            host.install();
            host.run(FUNCTIONS);
            host.run(
                    "BERTH_WARM_UP_CALLS=0 berth cluster start --nodes 1 --workers 1 --event-members 0 --http 9000");

            // The helper of another version refuses the running JVMs, as this one does.
            host.run("ln -sf /bin/false \"$BERTH_JAVA_HOME/lib/jspawnhelper\"");
            host.run("mkdir /usr/share/next; cp -a /usr/share/berth/* /usr/share/next");
            host.run("rm -r /usr/share/berth/lib");

            try {
                assertEquals("7", firstCall(host, "python", "Seven.run"));
                assertEquals("7", firstCall(host, "java", "Seven::run"));
            } finally {
                // On cgroups v1, frozen sandboxes would outlive the host.
                host.run("/usr/share/next/bin/berth cluster stop");
            }
        }
    }

    private static String firstCall(
            final TestHost host, final String runtime, final String handler) {
        host.run(
                "/usr/share/next/bin/berth functions create %1$s --code %1$s --runtime %1$s --handler %2$s --timeout 60s"
                        .formatted(runtime, handler));
        return host.run(
                "curl -s -d {} http://127.0.0.1:9000/2015-03-31/functions/%s/invocations"
                        .formatted(runtime));
    }

    /** A service may open a jar by its name after the upgrade. */
    @Test
    void shouldKeepRemovedJarsForRunningServicesButNotForNewOnes() throws Exception {
        try (TestHost host = new TestHost(directory, "022")) {
            host.install();
            final String sums = host.run("sha256sum /usr/share/berth/lib/*.jar | tee sums");
            host.run(NEXT_PACKAGE);

            host.install();

            assertEquals(sums, host.run("cut -d ' ' -f 3 sums | xargs sha256sum"));
            assertEquals(
                    "/usr/share/berth/lib/worker-0.0.jar\n",
                    host.run(
                            "bash -c '. /usr/share/berth/bin/class-path.bash; jars_in /usr/share/berth/lib'"
                                    + " | tr : '\\n' | grep /worker-"));
            host.run("dpkg --remove --no-triggers berth; test ! -e /usr/share/berth");
        }
    }
}
