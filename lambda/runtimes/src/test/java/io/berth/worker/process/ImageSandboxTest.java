package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.Manifest;
import io.berth.packaging.ImageConfig;
import io.berth.packaging.ImageLayer;
import io.berth.packaging.ImageUpload;
import io.berth.packaging.StoredImage;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.storage.Sha256;
import io.berth.testing.Program;
import io.berth.worker.runtime.RuntimeSettings;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageSandboxTest extends RealProcesses {
    /** The runtime has the name of one of BusyBox's own programs, and /opt is an absolute link. */
    private static final String BUILD =
            """
            mkdir -p root/bin root/app root/other/extensions
            cd root
            cp "$(command -v busybox.static || command -v busybox)" bin/sh
            ln -s /other opt
            ln -s /app/agent other/extensions/agent
            ln -s /usr/bin/env bin/outside
            printf '#!/bin/sh\\r\\n' >app/windows
            echo '#!/usr/bin/env python3' >app/script
            cp /bin/ls app/dynamic
            cat >app/agent <<'END'
            #!/bin/sh
            api=http://$AWS_LAMBDA_RUNTIME_API/2020-01-01/extension
            echo extended >/tmp/agent
            id=$(wget -qSO- --header 'Lambda-Extension-Name: agent' --post-data '{"events":[]}' $api/register 2>&1 | sed -n 's/.*-Identifier: //Ip')
            wget -qO- --header "Lambda-Extension-Identifier: $id" $api/event/next
            END
            cat >app/true <<'END'
            #!/bin/sh
            api=http://$AWS_LAMBDA_RUNTIME_API/2018-06-01/runtime/invocation
            while id=$(wget -qSO- $api/next 2>&1 | sed -n 's/.*Aws-Request-Id: //Ip'); do
              wget -qO- --post-data "$1|$PWD|$A|$B|$TZ|$AWS_LAMBDA_FUNCTION_NAME|$LD_LIBRARY_PATH|$(cat /tmp/agent)" $api/$id/response
            done
            END
            chmod +x app/*
            tar -cf ../layer .
            """;

    private List<ImageLayer> layers;

    @BeforeAll
    void buildImage() throws Exception {
        assumeTrue(
                settings.runtimes().offers().containsKey(FunctionRuntime.IMAGE),
                "bubblewrap or busybox-static is not installed");
        assumeTrue(processes.launcher().givesOwnPorts(), "user namespaces are not allowed");
        layers = build(BUILD);
    }

    private List<ImageLayer> build(final String script) throws Exception {
        Program.of("sh -ec", script).in(directory).ok();
        final byte[] layer = Files.readAllBytes(directory.resolve("layer"));
        final ImageUpload upload =
                new ImageUpload((digest, file) -> Files.copy(file, directory.resolve(digest)));
        upload.add(Sha256.of(layer), layer.length, new ByteArrayInputStream(layer));
        return upload.layers();
    }

    private Box start(final String architecture, final String overrides) throws IOException {
        return start(layers, architecture, overrides);
    }

    private Box start(
            final List<ImageLayer> content, final String architecture, final String overrides)
            throws IOException {
        return start(
                content,
                architecture,
                overrides,
                Map.of("B", "function", "BERTH_OMIT_INVALID_VARIABLES", "true"));
    }

    private Box start(
            final List<ImageLayer> content,
            final String architecture,
            final String overrides,
            final Map<String, String> variables)
            throws IOException {
        final StoredImage image =
                new StoredImage(
                        "0".repeat(64),
                        architecture,
                        new ImageConfig(List.of("true"), List.of("it's $A"), "/app"),
                        List.of(
                                "PATH=/bin:/app",
                                "A=a=1",
                                "B=image",
                                "TZ=CET",
                                "AWS_LAMBDA_FUNCTION_NAME=forged",
                                "odd.name=1"),
                        content);
        final Manifest manifest =
                new Manifest(
                        "shop",
                        FunctionRuntime.IMAGE,
                        store(image.toBytes()),
                        image.bytes(),
                        "",
                        variables,
                        Map.of(FunctionSetting.ATTRIBUTE, "{\"ImageConfig\":{" + overrides + "}}"));
        return driver.start(SandboxKind.PROCESS, "shop/" + store(manifest.toBytes()), 1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "''; it's $A|/app",
                "\"Command\":[\"other\"],\"WorkingDirectory\":\"/bin\"; other|/bin"
            })
    void shouldStartWithTheSettingsOfImageAndFunction(final String overrides, final String expected)
            throws IOException {
        try (Box box = start(RuntimeSettings.ARCHITECTURE, overrides).started()) {
            assertEquals(expected + "|a=1|function|CET|probe||extended", box.call("any").text());
            awaitLogged("'odd.name' is left out");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
            "EntryPoint":["outside"]   ; program 'outside' does not exist
            "EntryPoint":["./windows"] ; Windows line endings
            "EntryPoint":["script"]    ; needs /usr/bin/env, which the image lacks
            "EntryPoint":["dynamic"]   ; needs /lib
            "WorkingDirectory":"/usr"  ; no working directory '/usr'
            """)
    void shouldSayWhyAnImageCannotStart(final String overrides, final String reason)
            throws IOException {
        assertHas(start(RuntimeSettings.ARCHITECTURE, overrides).problem().toString(), reason);
    }

    @Test
    void shouldNotStartWithoutAVariableOfTheImage() throws IOException {
        assertHas(
                start(layers, RuntimeSettings.ARCHITECTURE, "", Map.of()).problem().text(),
                "'odd.name' cannot be passed on",
                "BERTH_OMIT_INVALID_VARIABLES=true");
    }

    @Test
    void shouldNotStartWithoutAnExtensionThatIsNotExecutable() throws Exception {
        final List<ImageLayer> content = build("cd root; chmod -x app/agent; tar -cf ../layer .");

        assertHas(
                start(content, RuntimeSettings.ARCHITECTURE, "").problem().text(),
                "/opt/extensions/agent is not executable: run chmod +x");
    }

    @Test
    void shouldRefuseAnotherArchitecture() throws IOException {
        assertHas(start("riscv64", "").problem().toString(), "the image is for riscv64");
    }
}
