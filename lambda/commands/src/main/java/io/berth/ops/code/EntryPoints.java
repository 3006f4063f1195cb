package io.berth.ops.code;

import io.berth.code.BadCode;
import io.berth.manifest.FunctionRuntime;
import io.berth.packaging.Archive;
import io.berth.worker.runtime.RuntimeSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Detects a function's runtime and handler in its code. Fails if the best candidates tie. */
final class EntryPoints {
    private static final Pattern SCRIPT =
            Pattern.compile(
                    "((src|dist|build)/)?(?!test_|conftest|.*[._](test|spec|config)\\.)[^/]+\\.(py|[mc]?js|rb)");
    private static final Pattern OWN_CLASS =
            Pattern.compile(
                    "(?!META-INF/|com/amazonaws/|software/amazon/|io/berth/worker/)[^$]+\\.class");
    private static final Pattern USUAL_FILE =
            Pattern.compile("(.*/)?(lambda_function|index|app|main|handler|function)");
    private static final Pattern USUAL_NAME = Pattern.compile("(?i)(lambda_?)?handler");
    private static final Pattern PYTHON =
            Pattern.compile(
                    "(?m)^(?:async +)?def +(?=(?:lambda_)?handler\\b|\\w++ *\\(\\s*_?event\\b)(\\w++)|^((?:lambda_)?handler) *=");
    private static final Pattern NODE =
            Pattern.compile(
                    "\\bexports\\.(?!_)(\\w++)\\s*=|\\bexport\\s+(?:async\\s+)?(?:function|const|let|var)\\s+(\\w++)|\\b(?:exports\\s*[=,]|_exports,|export)\\s*\\{[^}]{0,500}?\\b(handler|lambdaHandler)\\b");

    /** A handler takes Lambda's keyword arguments. In a class or module, it is a class method. */
    private static final Pattern RUBY =
            Pattern.compile("^( *)def +(self\\.)?(\\w+)[ (]+(?:(?:event|context):|\\*\\*)");

    private static final Pattern RUBY_SCOPE =
            Pattern.compile("^( *)(?:class|module) +([A-Z][\\w:]*)");
    private static final Pattern PROGRAM = Pattern.compile("(bin/)?[^/.]+");
    private static final String BERTH = "io/berth/worker/function/FunctionHandler";
    private static final String LAMBDA = "com/amazonaws/services/lambda/runtime/";
    private static final int MAX_NAMED = 4;
    private static final int RANKS = 8;

    private final EntryPoint given;
    private final Map<String, ClassHead> classes = new TreeMap<>();

    /** The candidates by rank, the most likely first. */
    private final SortedMap<Integer, Set<EntryPoint>> found = new TreeMap<>();

    private EntryPoints(final EntryPoint given) {
        this.given = given;
    }

    /** Fills in a missing runtime or handler. Throws {@link BadCode} unless one is clearly best. */
    static EntryPoint complete(final EntryPoint given, final Archive archive) throws IOException {
        if (given.runtime() == FunctionRuntime.PROVIDED
                || given.runtime() == null && archive.names().contains(Archive.BOOTSTRAP)) {
            return new EntryPoint(
                    FunctionRuntime.PROVIDED, given.handler() == null ? "" : given.handler());
        }
        final EntryPoints search = new EntryPoints(given);
        if (given.handler() == null) {
            archive.read(
                    name -> SCRIPT.matcher(name).matches() || OWN_CLASS.matcher(name).matches(),
                    search::look);
            search.classes.keySet().forEach(search::lookAtClass);
            if (search.found.isEmpty()) {
                search.findPrograms(archive, PROGRAM.asMatchPredicate());
            }
        } else {
            search.findRuntime(archive);
        }
        final EntryPoint entry = search.only();
        if (given.handler() == null
                && entry.runtime() == FunctionRuntime.PYTHON
                && !entry.isIn(archive.names())) {
            throw new BadCode(
                    "Python can't import "
                            + entry.handler().replaceFirst("\\w+$", "py")
                            + ": rename it, with no dot but that of .py");
        }
        return entry;
    }

    private void findRuntime(final Archive archive) throws IOException {
        final String className = given.handler().replaceFirst("::handle$", "").replace('.', '/');
        final String classFile = className + ".class";
        if (archive.names().contains(classFile)) {
            archive.read(OWN_CLASS.asMatchPredicate().or(classFile::equals), this::look);
            // Only the Lambda runtime uses "::method"; Berth's interface has a single method.
            if (!given.handler().contains("::") || typesOf(className).contains(BERTH)) {
                lookAtClass(className);
            }
        }
        if (given.runtime() != null) {
            add(1, given);
        }
        RuntimeSettings.INTERPRETED.stream()
                .map(runtime -> new EntryPoint(runtime, given.handler()))
                .filter(entry -> entry.isIn(archive.names()))
                .forEach(entry -> add(2, entry));
        if (found.isEmpty()) {
            findPrograms(archive, given.handler()::equals);
        }
    }

    /** Finds Linux executables, which run as {@code go1.x} unless they are named bootstrap. */
    private void findPrograms(final Archive archive, final Predicate<String> isWanted)
            throws IOException {
        archive.read(
                isWanted,
                (name, content) -> {
                    if (new String(content, StandardCharsets.ISO_8859_1).startsWith("\177ELF")) {
                        add(name.equals("main") ? 0 : 1, new EntryPoint(FunctionRuntime.GO, name));
                    }
                });
    }

    private void look(final String name, final byte[] content) {
        final String stem = name.substring(0, name.lastIndexOf('.'));
        if (name.endsWith(".class")) {
            classes.put(stem, ClassHead.of(content));
            return;
        }
        final String source = new String(content, StandardCharsets.UTF_8).replace("\uFEFF", "");
        if (name.endsWith(".rb")) {
            lookAtRuby(stem, source);
            return;
        }
        final boolean isPython = name.endsWith(".py");
        final Matcher match = (isPython ? PYTHON : NODE).matcher(source);
        while (match.find()) {
            final String function =
                    IntStream.rangeClosed(1, match.groupCount())
                            .mapToObj(match::group)
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElseThrow();
            add(
                    rank(stem, function),
                    new EntryPoint(
                            isPython ? FunctionRuntime.PYTHON : FunctionRuntime.NODE,
                            stem + '.' + function));
        }
    }

    /** Tells the enclosing classes and modules of a method by their indentation. */
    private void lookAtRuby(final String stem, final String source) {
        final SortedMap<Integer, String> scopes = new TreeMap<>();
        for (final String line : source.replace("\t", "  ").lines().toList()) {
            final Matcher scope = RUBY_SCOPE.matcher(line);
            final Matcher method = RUBY.matcher(line);
            if (scope.find()) {
                scopes.tailMap(scope.group(1).length()).clear();
                scopes.put(scope.group(1).length(), scope.group(2));
            } else if (method.find()) {
                final String owner =
                        String.join("::", scopes.headMap(method.group(1).length()).values());
                if (owner.isEmpty() == (method.group(2) == null)) {
                    final String prefix = stem + (owner.isEmpty() ? "" : "." + owner);
                    add(
                            rank(stem, method.group(3)),
                            new EntryPoint(FunctionRuntime.RUBY, prefix + '.' + method.group(3)));
                }
            }
        }
    }

    private static int rank(final String stem, final String function) {
        return (USUAL_NAME.matcher(function).matches() ? 0 : 4)
                + (stem.contains("/") ? 2 : 0)
                + (USUAL_FILE.matcher(stem).matches() ? 0 : 1);
    }

    private void lookAtClass(final String name) {
        if (classes.getOrDefault(name, ClassHead.UNKNOWN).isAbstract()) {
            return;
        }
        final Set<String> types = typesOf(name);
        if (types.contains(BERTH)) {
            add(0, new EntryPoint(FunctionRuntime.HANDLER, name.replace('/', '.')));
        } else if (types.contains(LAMBDA + "RequestHandler")
                || types.contains(LAMBDA + "RequestStreamHandler")) {
            add(0, new EntryPoint(FunctionRuntime.JAVA, name.replace('/', '.')));
        }
    }

    /** Returns the class and all its supertypes that can be determined from the archive. */
    private Set<String> typesOf(final String name) {
        final Set<String> types = new HashSet<>();
        final Deque<String> open = new ArrayDeque<>(Set.of(name));
        while (!open.isEmpty()) {
            final String type = open.pop();
            if (types.add(type)) {
                open.addAll(classes.getOrDefault(type, ClassHead.UNKNOWN).parents());
            }
        }
        return types;
    }

    private void add(final int rank, final EntryPoint entry) {
        // Ruby ranks last, so that deployed code with files of two languages keeps its runtime.
        final int place = rank + (entry.runtime() == FunctionRuntime.RUBY ? RANKS : 0);
        if (given.runtime() == null || given.runtime().isSameLanguage(entry.runtime())) {
            found.computeIfAbsent(place, none -> new LinkedHashSet<>()).add(entry);
        }
    }

    private EntryPoint only() {
        if (found.isEmpty()) {
            throw new BadCode(
                    given.handler() == null
                            ? "no handler is found in the code: name it, as in --handler app.handler for 'def handler(event, context)' in app.py, or add an executable 'bootstrap'"
                            : "no file in the code matches --handler "
                                    + given.handler()
                                    + ": use FILE.FUNCTION without the file extension, or a Java class; if the handler is correct, give --runtime");
        }
        final Set<EntryPoint> best = found.get(found.firstKey());
        if (best.size() > 1) {
            throw new BadCode(
                    "the code has "
                            + best.size()
                            + " handlers; choose "
                            + best.stream()
                                    .limit(MAX_NAMED)
                                    .map(EntryPoint::toString)
                                    .collect(Collectors.joining(", or ")));
        }
        return best.iterator().next();
    }
}
