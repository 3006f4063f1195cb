package io.berth.aws;

import io.berth.errors.Failure;

/**
 * A function, version or alias, with the region that its ARN shows.
 *
 * @param qualifier a version, an alias or {@code $LATEST}, or null if none was given.
 */
public record FunctionName(String tenant, String region, String name, String qualifier) {
    public static final String LATEST = "$LATEST";

    public FunctionName(final String tenant, final String name) {
        this(tenant, Arn.DEFAULT_REGION, name, null);
    }

    public FunctionName withQualifier(final String other) {
        return new FunctionName(tenant, region, name, other);
    }

    /** Returns the name as the API shows it for a function in the given region. */
    public FunctionName shownIn(final String own) {
        return new FunctionName(tenant, Arn.shownRegion(own, region), name, qualifier);
    }

    /** Returns whether the name refers to the unpublished version, {@code $LATEST}. */
    public boolean isLatest() {
        return qualifier == null || qualifier.equals(LATEST);
    }

    /** Returns the ARN, including the qualifier if one was given. */
    public String arn() {
        return Arn.ofFunction(region, qualifier == null ? name : name + ':' + qualifier);
    }

    /** Returns the name that the cluster uses: {@code NAME} or {@code NAME:QUALIFIER}. */
    public String inCluster() {
        return isLatest() ? name : name + ':' + qualifier;
    }

    public Failure notFound() {
        return new Failure(Failure.Kind.NOT_FOUND, "Function not found: " + arn());
    }
}
