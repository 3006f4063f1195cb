package io.berth.client;

import io.berth.wire.Qualifier;
import java.util.Comparator;
import java.util.List;

/**
 * The versions and aliases of a function at one moment.
 *
 * @param functionId 0: there is no such function.
 * @param revision grows with each change of the function, its versions and aliases.
 * @param nextVersion the number that the next published version gets.
 * @param qualifiers {@code $LATEST}, then the versions, the oldest first, then the aliases.
 * @param formerCode the code that a rollback of the function brings back.
 * @param document SHA-256 of what front ends keep of the function; empty: nothing.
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

    /** {@code $LATEST}, a version or an alias; null: there is none of that name. */
    public Qualifier find(final String qualifier) {
        return qualifiers.stream()
                .filter(one -> one.name().equals(qualifier))
                .findFirst()
                .orElse(null);
    }

    /** {@code $LATEST}, then the published versions, the oldest first. */
    public List<Qualifier> versions() {
        return qualifiers.stream().filter(one -> !one.isAlias()).toList();
    }

    /** As {@link #find}, of {@code NAME:QUALIFIER}. */
    public Qualifier findQualified(final String qualified) {
        return qualified.startsWith(name + ':')
                ? find(qualified.substring(name.length() + 1))
                : null;
    }

    /** By name. */
    public List<Qualifier> aliases() {
        return qualifiers.stream()
                .filter(one -> one.isAlias())
                .sorted(Comparator.comparing(Qualifier::name))
                .toList();
    }

    /** Names of the aliases that keep this version from being deleted. */
    public List<String> aliasesOf(final int version) {
        return aliases().stream()
                .filter(one -> one.route().names(version))
                .map(Qualifier::name)
                .toList();
    }

    /** What the cell calls a version; for 0, the function. */
    public String nameOf(final int version) {
        return version == 0 ? name : name + ':' + version;
    }

    /** A change that is made for the result sets this document, too. */
    public FunctionVersions withDocument(final String digest) {
        return new FunctionVersions(
                tenant, name, functionId, revision, nextVersion, qualifiers, formerCode, digest);
    }
}
