package io.berth.front.url;

import io.berth.aws.Arn;
import io.berth.aws.FunctionName;
import io.berth.catalog.StoredUrl;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.wire.NameText;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a function URL. It contains the function's name, so front ends need no index.
 *
 * @param id 32 random hex digits, so that the URL can't be guessed from the function's name.
 */
public record FunctionUrl(FunctionName function, String id) {
    static final String PATTERN = "/url/{tenant}/{name}/{id}/*";

    private static final Pattern NAME_AND_ID =
            Pattern.compile("([\\w.-]{1,64})(?::([\\w-]{1,128}))?/([0-9a-f]{32})");

    static FunctionUrl of(final Request request) {
        final Matcher form =
                NAME_AND_ID.matcher(request.parameter("name") + '/' + request.parameter("id"));
        final String tenant = request.parameter("tenant");
        if (!form.matches() || !NameText.isPossible(tenant)) {
            throw forbidden();
        }
        return new FunctionUrl(
                new FunctionName(tenant, Arn.DEFAULT_REGION, form.group(1), form.group(2)),
                form.group(3));
    }

    /** Returns the URL's path, without a trailing slash. */
    public String path() {
        return StoredUrl.pathOf(function, id);
    }

    /** Returns a 403 that does not reveal whether the function exists. */
    static LambdaError forbidden() {
        return LambdaError.denied(
                "Forbidden: there is no such function URL, or it is not for this access key.");
    }
}
