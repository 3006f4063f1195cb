package io.berth.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.snapshot.DeadlinesDecoder;
import io.berth.schemas.snapshot.FreeRecordsDecoder;
import io.berth.schemas.snapshot.FunctionDecoder;
import io.berth.schemas.snapshot.MessageHeaderDecoder;
import io.berth.schemas.snapshot.SandboxesDecoder;
import io.berth.schemas.snapshot.SettingsDecoder;
import io.berth.schemas.snapshot.SnapshotEndDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SnapshotWarmUpTest {
    @Test
    void shouldWriteTheBulkOfASnapshotOftenEnoughToCompileIt() {
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        final Map<Integer, Integer> records = new HashMap<>();

        SnapshotWarmUp.writeSmallState(
                (buffer, offset, length) ->
                        records.merge(header.wrap(buffer, offset).templateId(), 1, Integer::sum));

        assertEquals(1, records.get(SettingsDecoder.TEMPLATE_ID));
        assertEquals(SnapshotWarmUp.SNAPSHOTS, records.get(SnapshotEndDecoder.TEMPLATE_ID));
        for (final int template :
                List.of(
                        FunctionDecoder.TEMPLATE_ID,
                        SandboxesDecoder.TEMPLATE_ID,
                        FreeRecordsDecoder.TEMPLATE_ID,
                        DeadlinesDecoder.TEMPLATE_ID)) {
            assertTrue(
                    records.getOrDefault(template, 0) >= SnapshotWarmUp.SNAPSHOTS,
                    "template " + template);
        }
    }
}
