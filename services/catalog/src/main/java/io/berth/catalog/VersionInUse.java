package io.berth.catalog;

import io.berth.errors.Failure;
import java.util.List;

/** A version cannot be deleted, because aliases send calls to it. */
public final class VersionInUse extends Failure {
    public final List<String> aliases;

    VersionInUse(final String name, final List<String> aliases) {
        super(
                "cannot delete %s: first point these aliases elsewhere: %s"
                        .formatted(name, String.join(", ", aliases)));
        this.aliases = aliases;
    }
}
