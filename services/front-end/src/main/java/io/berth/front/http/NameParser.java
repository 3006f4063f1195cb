package io.berth.front.http;

import io.berth.aws.Arn;
import io.berth.aws.FunctionName;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads function names from requests. The access key determines the tenant, whatever an ARN says.
 */
public final class NameParser {
    /** This pattern and the next match Lambda's API exactly, because error messages quote them. */
    private static final Pattern NAME =
            Pattern.compile(
                    "(arn:(aws[a-zA-Z-]*)?:lambda:)?((eusc-)?[a-z]{2}((-gov)|(-iso([a-z]?)))?-[a-z]+-\\d{1}:)?"
                            + "(\\d{12}:)?(function:)?([a-zA-Z0-9-_\\.]+)(:(\\$LATEST(\\.PUBLISHED)?|[a-zA-Z0-9-_]+))?");

    private static final Pattern QUALIFIER =
            Pattern.compile("\\$(LATEST(\\.PUBLISHED)?)|[a-zA-Z0-9-_$]+");
    private static final int NAME_GROUP = 11;
    private static final int QUALIFIER_GROUP = 13;
    private static final int MAX_NAME = 256;
    private static final int MAX_QUALIFIER = 128;

    private NameParser() {}

    /** Parses the request's {@code name} path parameter and {@code Qualifier} query parameter. */
    public static FunctionName of(final Request request) {
        return parse(request.caller(), request.parameter("name"), request.query("Qualifier"));
    }

    /**
     * @param text a name, a partial ARN or a full ARN, each with or without a qualifier.
     * @param qualifier a separately given qualifier, or null.
     */
    public static FunctionName parse(
            final Caller caller, final String text, final String qualifier) {
        if (qualifier == null && isBareName(text)) {
            return new FunctionName(caller.tenant(), caller.region(), text, null);
        }
        final List<String> violations = new ArrayList<>();
        if (qualifier != null) {
            match(QUALIFIER, MAX_QUALIFIER, "qualifier", qualifier, violations);
        }
        // Accept the ARNs that Berth returns, even with a non-AWS region such as "local".
        final String own = text.startsWith("arn:") ? Arn.ofFunction(caller.region(), "") : null;
        final boolean isOwn =
                own != null && text.startsWith(own) && !NAME.matcher(own + "f").matches();
        final Matcher form =
                match(
                        NAME,
                        MAX_NAME,
                        "functionName",
                        isOwn ? text.substring(own.length()) : text,
                        violations);
        if (!violations.isEmpty()) {
            throw LambdaError.validation(violations);
        }
        final String derived = form.group(QUALIFIER_GROUP);
        if (derived != null && qualifier != null && !derived.equals(qualifier)) {
            throw LambdaError.invalidParameter(
                    "The derived qualifier from the function name does not match the specified qualifier.");
        }
        return new FunctionName(
                caller.tenant(),
                caller.region(),
                form.group(NAME_GROUP),
                derived == null ? qualifier : derived);
    }

    /** Most calls give only a name, which is checked without the long pattern. */
    private static boolean isBareName(final String text) {
        for (int i = 0; i < text.length(); i++) {
            final char c = text.charAt(i);
            final boolean isLetter = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z';
            if (!(isLetter || c >= '0' && c <= '9' || c == '-' || c == '_' || c == '.')) {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= MAX_NAME;
    }

    private static Matcher match(
            final Pattern pattern,
            final int maxLength,
            final String field,
            final String text,
            final List<String> violations) {
        final Matcher form = pattern.matcher(text);
        if (text.length() > maxLength) {
            violations.add(
                    LambdaError.violation(
                            text, field, "have length less than or equal to " + maxLength));
        } else if (!form.matches()) {
            violations.add(
                    LambdaError.violation(
                            text, field, "satisfy regular expression pattern: " + pattern));
        }
        return form;
    }
}
