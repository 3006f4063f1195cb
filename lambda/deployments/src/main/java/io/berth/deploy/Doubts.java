package io.berth.deploy;

import io.berth.templates.Application;
import io.berth.templates.FunctionSpec;
import io.berth.templates.Omission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The signs that a deployment would damage a running application by mistake. Each could also be
 * intended, so {@code --force} overrides them.
 */
public final class Doubts {
    private static final String REMEDY = ", or give --force if this is intended";

    private Doubts() {}

    /**
     * Returns a line with the cause and the remedy for each sign.
     *
     * @param withoutHandler the functions whose code has no file for their handler.
     * @param isIdentified whether its name or its recorded origin shows that the application is the
     *     one that the user means.
     */
    public static List<String> about(
            final Plan plan,
            final Application application,
            final Set<String> withoutHandler,
            final boolean isIdentified) {
        final Release current = plan.current;
        final List<String> doubts = new ArrayList<>();
        final boolean deletes =
                plan.due().stream()
                                .anyMatch(
                                        change ->
                                                change.action() == Plan.Action.DELETE
                                                        && change.phase()
                                                                != Plan.Phase.OLD_VERSIONS)
                        || losesRoutes(current, plan.wanted);
        for (final Omission omission : application.omissions()) {
            // A misspelt key or type is left out, and what it stood for then counts as removed.
            if (deletes && omission.matters() && !current.leftOut().contains(omission.subject())) {
                doubts.add(
                        "%s: %s is newly left out, and a part of the application would be deleted: check its spelling and indentation"
                                        .formatted(omission.position(), omission.subject())
                                + REMEDY);
            }
        }
        final Set<String> running =
                current.functions().stream().map(FunctionSpec::name).collect(Collectors.toSet());
        final Set<Plan.Resource> changed =
                plan.due().stream().map(Plan.Change::resource).collect(Collectors.toSet());
        for (final FunctionSpec function : application.functions()) {
            if (withoutHandler.contains(function.name())
                    && running.contains(function.name())
                    && changed.contains(new Plan.Resource("function", function.name()))) {
                doubts.add(
                        "%s: function %s would be replaced by code that has no file for the handler %s: check the handler and the path of the code"
                                        .formatted(
                                                function.position(),
                                                function.name(),
                                                function.handler())
                                + REMEDY);
            }
        }
        application
                .functions()
                .forEach(function -> doubts.addAll(aboutPinnedAliases(plan, function)));
        final List<String> lost =
                plan.dropped(release -> release.functions().stream().map(FunctionSpec::name));
        if (!isIdentified && !lost.isEmpty()) {
            doubts.add(
                    "function %s would be removed, and application %s may come from another template or stage: if so, give this one another --name"
                                    .formatted(lost.get(0), application.name())
                            + REMEDY);
        }
        return doubts;
    }

    private static List<String> aboutPinnedAliases(final Plan plan, final FunctionSpec function) {
        final Release.Code code = plan.wanted.functionCode().get(function.name());
        if (code == null || code.equals(plan.current.functionCode().get(function.name()))) {
            return List.of();
        }
        final List<FunctionSpec.Alias> before =
                plan.current.functions().stream()
                        .filter(old -> old.name().equals(function.name()))
                        .flatMap(old -> old.aliases().stream())
                        .filter(old -> old.version() != null)
                        .toList();
        return function.aliases().stream()
                .filter(
                        alias ->
                                before.stream()
                                        .anyMatch(
                                                old ->
                                                        old.name().equals(alias.name())
                                                                && old.version()
                                                                        .equals(alias.version())))
                .map(
                        alias ->
                                "%s: alias %s:%s would get the new code, although its AWS::Lambda::Version is unchanged: give that another logical ID"
                                                .formatted(
                                                        function.position(),
                                                        function.name(),
                                                        alias.name())
                                        + REMEDY)
                .toList();
    }

    /**
     * Returns a refusal for each setting that cannot be applied, and that no release has waived.
     */
    public static List<String> aboutSettings(final Plan plan, final Application application) {
        return application.omissions().stream()
                .filter(one -> one.stops() && !plan.current.waived().contains(one.subject()))
                .map(
                        one ->
                                "%s: %s: %s; to deploy without it, give --force"
                                        .formatted(one.position(), one.subject(), one.reason()))
                .toList();
    }

    /**
     * Returns the refusal to replace the application of another project, or nothing.
     *
     * @param isNamed whether the user has given the application's name.
     */
    public static List<String> aboutOrigin(
            final String application,
            final Origin recorded,
            final Origin origin,
            final boolean isNamed) {
        if (recorded == null || origin.isSameProjectAs(recorded)) {
            return List.of();
        }
        final String cause =
                "application %s was deployed from %s, but this is %s: to keep both, give this one another --name; to replace it, give "
                        .formatted(application, recorded, origin);
        if (origin.isComparableWith(recorded)) {
            return List.of(cause + "--take-over");
        }
        // Without a repository, a second directory may be a copy of the first, as in a CI job.
        return isNamed ? List.of() : List.of(cause + "--name " + application + " or --take-over");
    }

    /** Returns the refusal to deploy a project again under a new name, or nothing. */
    public static List<String> aboutFormerName(
            final String name, final String former, final AppRecord ofFormer, final Origin origin) {
        return ofFormer.current() == null
                        || ofFormer.origin() != null && !origin.isSameProjectAs(ofFormer.origin())
                ? List.of()
                : List.of(
                        "this project may already be deployed as application %s, but its stack_name is %s: give --name %1$s to update that one, or --name %2$s to deploy another"
                                .formatted(former, name));
    }

    private static boolean losesRoutes(final Release current, final Release wanted) {
        return !routesOf(wanted).containsAll(routesOf(current));
    }

    private static Set<String> routesOf(final Release release) {
        return release.sites().stream()
                .flatMap(
                        site ->
                                site.routes().stream()
                                        .map(route -> site.name() + ' ' + route.shape()))
                .collect(Collectors.toSet());
    }
}
