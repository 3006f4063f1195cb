package io.berth.aws;

import java.util.regex.Pattern;

/** Writes Amazon Resource Names. A cluster has no account or region of its own. */
public final class Arn {
    public static final String ACCOUNT = "000000000000";
    public static final String DEFAULT_REGION = "us-east-1";

    private static final Pattern REGION = Pattern.compile("[\\w-]{1,64}");
    private static final Pattern AWS_REGION =
            Pattern.compile("(eusc-)?[a-z]{2}(-gov|-iso[a-z]?)?-[a-z]+-\\d");

    private Arn() {}

    /** Returns whether the text can name a region, which need not be one of AWS. */
    public static boolean isRegion(final String text) {
        return REGION.matcher(text).matches();
    }

    /**
     * Returns the region that the API shows for a resource. The default region counts as none, and
     * so does a name such as "local", whose ARNs the caller could not send back.
     */
    public static String shownRegion(final String ofResource, final String ofCaller) {
        return !ofResource.equals(DEFAULT_REGION) && AWS_REGION.matcher(ofResource).matches()
                ? ofResource
                : ofCaller;
    }

    public static String of(final String service, final String region, final String resource) {
        return "arn:aws:" + service + ':' + region + ':' + ACCOUNT + ':' + resource;
    }

    /** Every call needs this ARN, so its builder starts large enough. */
    public static String ofFunction(final String region, final String function) {
        return new StringBuilder(40 + region.length() + function.length())
                .append("arn:aws:lambda:")
                .append(region)
                .append(":" + ACCOUNT + ":function:")
                .append(function)
                .toString();
    }
}
