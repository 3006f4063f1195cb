package io.berth.packaging;

import io.berth.aws.Arn;
import io.berth.code.BadCode;
import io.berth.manifest.Layer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A layer or layer version as a user names it: {@code NAME}, {@code NAME:VERSION} or an ARN.
 *
 * @param region the ARN's region, or null if the text is not an ARN.
 * @param version null if none was given.
 */
public record LayerName(String region, String name, Long version) {

    private static final Pattern FORM =
            Pattern.compile(
                    "(?:arn:aws[a-zA-Z-]*:lambda:([^:]+):(\\d{12}):layer:)?([^:]*)(?::(\\d{1,18}))?");
    private static final Pattern MANAGED_BY_AWS = Pattern.compile("arn:[^:]+:lambda:::awslayer:.+");

    /** An ARN names a layer of an AWS account, such as a public layer. */
    public static final class Foreign extends BadCode {

        Foreign(final String arn) {
            super(
                    arn
                            + " is a layer of an AWS account, which Berth cannot fetch: download its zip"
                            + " ('aws lambda get-layer-version-by-arn' gives the location), publish it"
                            + " with 'berth layers publish', and use that version");
        }
    }

    /**
     * @throws BadCode if the name is invalid.
     */
    public LayerName {
        Layer.checkName(name);
    }

    /**
     * @throws BadCode if the text is malformed, or {@link Foreign} if it has another account.
     */
    public static LayerName parse(final String text) {
        final String stripped = text.strip();
        final Matcher form = FORM.matcher(stripped);
        if (!form.matches()) {
            throw MANAGED_BY_AWS.matcher(stripped).matches()
                    ? new Foreign(stripped)
                    : new BadCode(
                            "a layer version is NAME:VERSION, such as utils:1, or an ARN, not '"
                                    + text
                                    + "'");
        }
        if (form.group(2) != null && !Arn.ACCOUNT.equals(form.group(2))) {
            throw new Foreign(stripped);
        }
        return new LayerName(
                form.group(1),
                form.group(3),
                form.group(4) == null ? null : Long.valueOf(form.group(4)));
    }

    /** Whether this names the layer, and its version if it has one. */
    public boolean matches(final Layer layer) {
        return name.equals(layer.name()) && (version == null || version == layer.version());
    }

    /** Returns the ARN if the region is known, and otherwise the short form. */
    @Override
    public String toString() {
        return (region == null ? "" : Arn.of("lambda", region, "layer:"))
                + name
                + (version == null ? "" : ":" + version);
    }
}
