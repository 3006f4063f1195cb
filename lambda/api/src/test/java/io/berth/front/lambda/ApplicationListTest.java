package io.berth.front.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.catalog.TenantStorage;
import io.berth.front.lambda.ApplicationList.Application;
import io.berth.json.Json;
import io.berth.storage.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class ApplicationListTest implements TenantStorage {
    private static final String RELEASE =
            """
            {"functions": [{"name": "api", "environment": {"KEY": "%s"}}, {"name": %s}],
             "functionCode": {}, "layers": [], "layerCode": {}, "sites": [], "schedules": [], "mappings": [],
             "outputs": {"Login": "classified"}, "parameters": {"Password": "classified"}, "leftOut": [],
             "ofALaterRelease": true}
            """;

    private final Map<String, byte[]> files = new HashMap<>();
    private final ApplicationList list = new ApplicationList(this);
    private String document = "";
    private int reads;

    @Test
    void shouldNameWhatAReleaseChangedButShowNoValue() throws IOException {
        storeApplications(
                "\"shop\": {\"previous\": %s, \"current\": %s, \"unfinished\": []}"
                        .formatted(
                                entry(1, release("old", "\"mail\"")),
                                entry(2, release("classified", "\"mail\""))));

        final ApplicationList.Result result = list.read("own");

        assertEquals(
                new ApplicationList.ReleaseRow(
                        2,
                        7,
                        false,
                        List.of("api", "mail"),
                        List.of("api"),
                        0,
                        0,
                        List.of("Password")),
                result.applications().get(0).current());
        assertEquals(List.of(), result.applications().get(0).previous().changed());
        assertFalse(new String(Json.bytes(result), UTF_8).contains("classified"));
        assertEquals(List.of(), list.read("other").applications());
    }

    @Test
    void shouldShowTheReleaseOfAnInterruptedFirstDeployment() throws IOException {
        storeApplications(
                "\"shop\": {\"unfinished\": [%s], \"holder\": {\"action\": \"deployment\", \"machine\": \"\", \"renewedAtMs\": 0}}"
                        .formatted(entry(1, release("", "\"mail\""))));

        final Application shop = list.read("own").applications().get(0);

        assertEquals("deployment interrupted", shop.state());
        assertEquals(List.of("api", "mail"), shop.unfinished().get(0).functions());
    }

    @Test
    void shouldListApplicationsWithDamagedFilesAndReadEachFileOnce() throws IOException {
        storeApplications(
                "\"a\": {\"current\": %s, \"unfinished\": []}, \"b\": {\"current\": %s, \"unfinished\": []}, \"c\": 5"
                        .formatted(entry(1, new byte[] {1}), entry(1, release("", "null"))));

        final List<Application> all = list.read("own").applications();
        reads = 0;
        list.read("own");

        assertEquals(List.of("a", "b"), all.stream().map(Application::name).toList());
        assertTrue(all.stream().allMatch(one -> one.current().isDamaged()));
        assertEquals(1, reads, "only the tenant's document");
    }

    private static byte[] release(final String variable, final String secondName)
            throws IOException {
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(file)) {
            out.write(RELEASE.formatted(variable, secondName).getBytes(UTF_8));
        }
        return file.toByteArray();
    }

    private String entry(final int number, final byte[] file) {
        return "{\"number\": %s, \"deployedAtMs\": 7, \"archive\": \"%s\", \"code\": []}"
                .formatted(number, put("own", file));
    }

    private void storeApplications(final String records) {
        document = put("own", ("{\"applications\": {" + records + "}}").getBytes(UTF_8));
    }

    @Override
    public String digest(final String tenant) {
        return tenant.equals("own") ? document : "";
    }

    @Override
    public boolean replace(
            final String tenant, final String expected, final String digest, final String note) {
        throw new UnsupportedOperationException();
    }

    @Override
    public byte[] get(final String tenant, final String digest) {
        reads++;
        return files.get(digest);
    }

    @Override
    public String put(final String tenant, final byte[] file) {
        files.put(Sha256.of(file), file);
        return Sha256.of(file);
    }

    @Override
    public void put(final String tenant, final String digest, final Path file) {
        throw new UnsupportedOperationException();
    }
}
