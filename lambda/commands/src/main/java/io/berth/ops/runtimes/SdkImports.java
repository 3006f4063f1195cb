package io.berth.ops.runtimes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.manifest.FunctionRuntime;
import io.berth.packaging.Archive;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the modules of the AWS SDK that code imports. It skips tests, and the packages of others,
 * whose imports of the SDK are often optional.
 */
final class SdkImports {
    /** The one module that stands for Python's SDK. */
    static final String BOTO = "boto3";

    private static final Pattern OF_PYTHON =
            Pattern.compile(
                    "(?m)^(?:\\xEF\\xBB\\xBF)?[ \\t]*+(?:from[ \\t]++|import[ \\t][\\w., \\t]{0,200}?\\b)(?:boto3|botocore)\\b");

    /** A bundled SDK names its optional signers in messages, so only these packages count. */
    private static final Pattern OF_NODE =
            Pattern.compile(
                    "\\b(?:require|import|from)\\s{0,9}\\(?\\s{0,9}[\"'](aws-sdk|@aws-sdk/(?:client|lib|s3|util|credential)-[a-z0-9-]{1,60})[\"'/]");

    private static final Pattern SKIPPED =
            Pattern.compile(
                    "(?:^|/)(?:node_modules|site-packages|tests?|__tests__)/|(?:^|/)test_[^/]*+$|[._](?:test|spec)\\.\\w++$");

    private SdkImports() {}

    static SortedSet<String> in(final Archive code, final FunctionRuntime runtime)
            throws IOException {
        final SortedSet<String> modules = new TreeSet<>();
        if (runtime == FunctionRuntime.PYTHON) {
            final Set<String> installed = installedByPip(code);
            code.read(
                    name ->
                            modules.isEmpty()
                                    && name.endsWith(".py")
                                    && isOwn(name)
                                    && !installed.contains(name.split("/")[0]),
                    (name, content) -> {
                        if (OF_PYTHON.matcher(new String(content, ISO_8859_1)).find()) {
                            modules.add(BOTO);
                        }
                    });
        } else if (runtime == FunctionRuntime.NODE) {
            code.read(
                    name -> name.matches(".*\\.[cm]?js") && isOwn(name),
                    (name, content) ->
                            OF_NODE.matcher(new String(content, ISO_8859_1))
                                    .results()
                                    .forEach(found -> modules.add(found.group(1))));
        }
        return modules;
    }

    private static boolean isOwn(final String name) {
        return !SKIPPED.matcher(name).find();
    }

    /** Returns the top directories and files of the packages in the code. */
    private static Set<String> installedByPip(final Archive code) throws IOException {
        final Set<String> tops = new HashSet<>();
        code.read(
                name -> name.endsWith(".dist-info/RECORD"),
                (name, content) ->
                        new String(content, ISO_8859_1)
                                .lines()
                                .forEach(line -> tops.add(line.split("[/,]", 2)[0])));
        return tops;
    }

    /** Returns whether one of the archives contains a module. */
    static boolean isPacked(final String module, final List<Archive> archives) {
        final String directory =
                module.equals(BOTO) ? "/boto3/__init__.py" : "/node_modules/" + module + "/";
        return archives.stream()
                .flatMap(archive -> archive.names().stream())
                .anyMatch(name -> ("/" + name + "/").contains(directory));
    }
}
