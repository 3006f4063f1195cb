package io.berth.ops.cluster;

import java.util.List;
import picocli.CommandLine.Option;

/** The option with which an operator tells a restore which keys were revoked after its backup. */
public final class RevokeOption {
    @Option(
            names = "--revoke-keys",
            paramLabel = "NAMES",
            split = ",",
            description = {
                "The keys, access keys and tokens that were revoked after the backup: their names or IDs, 'all' or 'none'.",
                "A restore needs this only for keys that the data which it replaces knows nothing about."
            })
    private List<String> names = List.of();

    /** Returns the given words, or none if the option is absent. */
    public List<String> names() {
        return names.stream()
                .flatMap(text -> List.of(text.split("\\s+")).stream())
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
