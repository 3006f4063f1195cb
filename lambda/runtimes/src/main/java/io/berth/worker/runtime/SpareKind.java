package io.berth.worker.runtime;

import io.berth.isolation.GuestSpec;
import java.util.List;

/**
 * What a spare sandbox is before it has a function. Equal kinds can serve the same functions.
 *
 * @param files identifies the interpreter and the mounted directories, so that a spare is not used
 *     after one of them was replaced under the same name.
 */
public record SpareKind(GuestSpec guest, List<Object> files) {}
