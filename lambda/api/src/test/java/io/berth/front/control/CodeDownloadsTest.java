package io.berth.front.control;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.code.CodeSource;
import io.berth.front.http.Chunks;
import io.berth.front.http.LambdaError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CodeDownloadsTest implements CodeSource {
    private static final byte[] ZIP = {1, 2, 3};

    private final CodeDownloads downloads = new CodeDownloads(this);
    private final List<Chunks> opened = new ArrayList<>();

    @Override
    public byte[] get(final String tenant, final String digest) throws IOException {
        if (digest.isEmpty()) {
            throw new IOException("it is not there");
        }
        return ZIP;
    }

    @Override
    public void download(final String tenant, final String digest, final Path file)
            throws IOException {
        Files.write(file, get(tenant, digest));
    }

    @AfterEach
    void end() {
        opened.forEach(Chunks::abandon);
    }

    private void assertRoomFor(final int count) throws IOException {
        for (int i = 0; i < count; i++) {
            opened.add(downloads.open("shop", "zip"));
        }
        assertEquals(
                429, assertThrows(LambdaError.class, () -> downloads.open("shop", "zip")).status());
    }

    @Test
    void shouldLimitOpenDownloadsAndReleaseEachPermitOnce() throws IOException {
        assertThrows(IOException.class, () -> downloads.open("shop", ""));
        assertRoomFor(CodeDownloads.MOST);
        assertArrayEquals(ZIP, opened.get(0).next().join());
        assertNull(opened.get(0).next().join());
        assertRoomFor(1);
        opened.get(0).abandon();
        opened.get(1).abandon();
        assertRoomFor(1);
    }
}
