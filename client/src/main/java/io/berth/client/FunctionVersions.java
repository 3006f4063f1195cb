package io.berth.client;

import io.berth.wire.Qualifier;
import java.util.Comparator;
import java.util.List;

/**
 * The versions and aliases of a function at one moment.
 *
 * @param functionId 0 if the function does not exist.
 * @param revision grows with each change of the function, its versions or its aliases.
 * @param nextVersion the number that the next published version gets.
 * @param qualifiers {@code $LATEST}, then the versions, the oldest first, then the aliases.
 * @param formerCode the code that a rollback of the function restores.
 * @param document the SHA-256 of the metadata that front ends store for the function, or empty.
 */
public record FunctionVersions(
        String tenant,
        String name,
        long functionId,
        long revision,
        int nextVersion,
        List<Qualifier> qualifiers,
        String formerCode,
        String document) {
    public boolean exists() {
        return functionId != 0;
    }

    /** Returns {@code $LATEST}, a version or an alias by name, or null if there is none. */
    public Qualifier find(final String qualifier) {
        return qualifiers.stream()
                .filter(one -> one.name().equals(qualifier))
                .findFirst()
                .orElse(null);
    }

    /** Returns {@code $LATEST}, then the published versions, oldest first. */
    public List<Qualifier> versions() {
        return qualifiers.stream().filter(one -> !one.isAlias()).toList();
    }

    /** Like {@link #find}, for a name of the form {@code NAME:QUALIFIER}. */
    public Qualifier findQualified(final String qualified) {
        return qualified.startsWith(name + ':')
                ? find(qualified.substring(name.length() + 1))
                : null;
    }

    /** Returns the aliases, sorted by name. */
    public List<Qualifier> aliases() {
        return qualifiers.stream()
                .filter(one -> one.isAlias())
                .sorted(Comparator.comparing(Qualifier::name))
                .toList();
    }

    /** Returns the names of the aliases that route to this version and so prevent its deletion. */
    public List<String> aliasesOf(final int version) {
        return aliases().stream()
                .filter(one -> one.route().names(version))
                .map(Qualifier::name)
                .toList();
    }

    /** Returns {@code NAME:VERSION}, or only the function's name for version 0. */
    public String nameOf(final int version) {
        return version == 0 ? name : name + ':' + version;
    }

    /** Returns a copy with this document, which any change made with the copy also stores. */
    public FunctionVersions withDocument(final String digest) {
        return new FunctionVersions(
                tenant, name, functionId, revision, nextVersion, qualifiers, formerCode, digest);
    }
}
