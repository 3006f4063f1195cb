package io.berth.isolation;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs the tests of other launchers in micro-VMs, which is too slow for their own classes. */
@Tag("long")
@Tag("release")
@Timeout(900)
class MicroVmContractTest {
    private static final LauncherKind KIND = LauncherKind.MICROVM;

    @TempDir Path directory;

    static Stream<Named<Method>> testsOfAnyKind() {
        return Stream.of(LauncherContractTest.class, GuestExtensionsTest.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(
                        method ->
                                method.getName().startsWith("should")
                                        && method.getParameterCount() == 1)
                .map(method -> Named.of(method.getName(), method));
    }

    @ParameterizedTest
    @MethodSource("testsOfAnyKind")
    void shouldKeepTheContract(final Method test) {
        LauncherContractTest.directory = directory;
        GuestExtensionsTest.directory = directory;
        try {
            ReflectionSupport.invokeMethod(
                    test, ReflectionSupport.newInstance(test.getDeclaringClass()), KIND);
        } finally {
            LauncherContractTest.close();
            GuestExtensionsTest.close();
        }
    }

    @Test
    void shouldRunAnImage() throws IOException {
        final ImageGuestTest test = new ImageGuestTest();
        test.directory = directory;
        test.shouldRunAnImageReadOnlyAndWithoutPrivileges(KIND);
    }

    @Test
    void shouldHideSecrets() throws IOException {
        new HiddenSecretsTest().shouldHideMasterKeysAndWriteNoVariableToTheHost(KIND, directory);
    }

    /** The worker is not root here, and has no cgroups. */
    @Test
    void shouldFollowTheNetworkRules() throws IOException {
        GuestNetworkTest.check(KIND, "slirp4netns", false, directory);
    }

    @Test
    void shouldLeaveNothingOfManyStarts() throws IOException {
        nothingLeft().shouldLeaveNothingOfManyStarts(KIND, 50);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveNothingOfAKilledWorker(final boolean sweeperDiesToo) throws IOException {
        nothingLeft().shouldLeaveNothingOfAKilledWorker(KIND, true, sweeperDiesToo);
    }

    private NothingLeftTest nothingLeft() {
        final NothingLeftTest test = new NothingLeftTest();
        test.directory = directory;
        return test;
    }
}
