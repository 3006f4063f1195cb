package io.berth.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UvLockTest {
    private static final String PROJECT =
            """
            [project]
            name = "My_App"
            dependencies = ["Rates[Fast] >= 0.5, <2.0RC1", "lib>=1", "tax", "back (==1.0); python_version < '3.10'"]
            optional-dependencies.test = ["checker"]
            [tool.uv]
            constraint-dependencies = ["rates<5"]
            sources.lib = {path = "./lib/"}
            sources.tax = {git = "https://example.com/tax", branch = "release/1"}
            """;
    private static final String LOCK =
            """
            manifest.constraints = [{ name = "rates", specifier = "<5" }]
            [[package]]
            name = "my-app"
            metadata.requires-dist = [
                { name = "back", marker = "python_full_version < '3.10'", specifier = "==1.0" },
                { name = "checker", marker = "extra == 'test'" },
                { name = "lib", directory = "lib" },
                { name = "rates", extras = ["fast"], specifier = ">=0.5,<2.0rc1" },
                { name = "tax", git = "https://example.com/tax?branch=release%2F1" },
            ]
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    checker                   | linter          | false
                    "tax",                    | "tax", "added", | true
                    "lib>=1",                 | ~~              | true
                    >= 0.5                    | >= 0.6          | true
                    [Fast]                    | [Fast,Safe]     | true
                    ; python_version < '3.10' | ~~              | true
                    release/1                 | release/2       | true
                    rates<5                   | rates<1         | true
                    """)
    void shouldNoticeEachChangeOfWhatIsDeployed(
            final String before,
            final String after,
            final boolean differs,
            @TempDir final Path directory)
            throws IOException {
        Files.writeString(directory.resolve("uv.lock"), LOCK);
        Files.writeString(directory.resolve("pyproject.toml"), PROJECT.replace(before, after));

        assertEquals(differs, UvLock.differs(new PythonProject(directory, new SourceIndex(null))));
    }
}
