package io.berth.aws;

/** Writes Amazon Resource Names. A cluster has no account or region of its own. */
public final class Arn {
    public static final String ACCOUNT = "000000000000";
    public static final String DEFAULT_REGION = "us-east-1";

    private Arn() {}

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
