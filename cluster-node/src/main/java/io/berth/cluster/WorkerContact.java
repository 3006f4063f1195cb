package io.berth.cluster;

import io.berth.placement.CellDirectory;
import io.berth.wire.KeyFile;

/**
 * A worker, and how this node proves itself there.
 *
 * @param key that certifies its placements, null: this node has none.
 */
public record WorkerContact(CellDirectory.Worker worker, KeyFile.Entry key) {}
