package io.berth.templates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.document.DocumentException;
import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.routes.HttpRoute;
import io.berth.templates.project.Templates;
import io.berth.testing.ReferenceData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads published SAM templates, which are not in the repository. */
class PublishedSamTemplatesTest {
    @Test
    void shouldDeployOrListEveryResourceAndEvent() throws IOException {
        final Path directory = ReferenceData.TEMPLATES.require().resolve("sam");
        final List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.filter(one -> one.toString().endsWith(".yaml")).sorted().toList();
        }
        final List<String> refusals = new ArrayList<>();
        final List<String> silent = new ArrayList<>();
        for (final Path file : files) {
            try {
                final Application plan = Templates.read(file, Plans.inputs("app"));
                Documents.load(file)
                        .get("Resources")
                        .entries()
                        .forEach((id, resource) -> check(plan, id, resource, silent));
            } catch (final DocumentException ex) {
                assertTrue(ex.getMessage().matches(".+\\.yaml:\\d+: .+"), ex.getMessage());
                refusals.add(ex.getMessage());
            }
        }

        assertEquals(List.of(), silent);
        assertTrue(refusals.size() < files.size() / 20, refusals.toString());
    }

    private static void check(
            final Application plan,
            final String id,
            final Node resource,
            final List<String> silent) {
        if (!isListed(plan, id) && !isDeployed(plan, resource)) {
            silent.add(resource.position() + " " + id);
        }
        if (resource.get("Type").text().equals("AWS::Serverless::Function")) {
            final String name =
                    plan.functions().stream()
                            .filter(one -> one.id().equals(id))
                            .map(FunctionSpec::name)
                            .findFirst()
                            .orElse("");
            resource.get("Properties")
                    .get("Events")
                    .entries()
                    .forEach(
                            (key, event) -> {
                                if (!isListed(plan, id + ".Events." + key)
                                        && !isDeployed(plan, name, event)) {
                                    silent.add(event.position() + " " + key);
                                }
                            });
        }
    }

    private static boolean isListed(final Application plan, final String path) {
        return plan.omissions().stream().anyMatch(one -> one.subject().startsWith(path + " ("));
    }

    private static boolean isDeployed(final Application plan, final Node resource) {
        final Position position = resource.position();
        final Node properties = resource.get("Properties");
        final String type = resource.get("Type").text().replace("AWS::", "");
        return switch (type) {
            case "Serverless::Function", "Lambda::Function" ->
                    plan.functions().stream().anyMatch(one -> one.position().equals(position));
            case "Serverless::LayerVersion" ->
                    plan.layers().stream().anyMatch(one -> one.position().equals(position));
            case "Lambda::EventSourceMapping" ->
                    plan.mappings().stream().anyMatch(one -> one.position().equals(position));
            case "SQS::Queue" ->
                    plan.queues().stream().anyMatch(one -> one.position().equals(position));
            case "Lambda::Url" -> plan.functions().stream().anyMatch(one -> !one.urls().isEmpty());
            case "Events::Rule", "Scheduler::Schedule" ->
                    hasSchedule(plan, properties.get("ScheduleExpression"));
            case "ApiGateway::Method" ->
                    routes(plan)
                            .anyMatch(
                                    one ->
                                            one.method()
                                                    .equals(properties.get("HttpMethod").text()));
            case "ApiGateway::Resource" ->
                    routes(plan)
                            .anyMatch(
                                    one -> one.path().contains(properties.get("PathPart").text()));
            default ->
                    type.matches(
                                    "Serverless::(Http)?Api|ApiGateway(V2)?::(RestApi|Api|Stage|Deployment|DomainName|ApiMapping)")
                            && !plan.sites().isEmpty();
        };
    }

    private static boolean isDeployed(
            final Application plan, final String function, final Node event) {
        final Node properties = event.get("Properties");
        return switch (event.get("Type").text()) {
            case "Api", "HttpApi" ->
                    routes(plan)
                            .anyMatch(
                                    one ->
                                            one.function().split(":")[0].equals(function)
                                                    && one.method()
                                                            .equalsIgnoreCase(
                                                                    properties
                                                                            .get("Method")
                                                                            .text(HttpRoute.ANY))
                                                    && one.path()
                                                            .equals(
                                                                    properties
                                                                            .get("Path")
                                                                            .text(
                                                                                    HttpRoute
                                                                                            .DEFAULT)));
            case "Schedule" -> hasSchedule(plan, properties.get("Schedule"));
            case "ScheduleV2" -> hasSchedule(plan, properties.get("ScheduleExpression"));
            default ->
                    plan.mappings().stream()
                            .anyMatch(one -> one.position().equals(event.position()));
        };
    }

    private static boolean hasSchedule(final Application plan, final Node expression) {
        return plan.schedules().stream()
                .anyMatch(
                        one -> expression.isMap() || one.expression().equals(expression.text("")));
    }

    private static Stream<HttpRoute> routes(final Application plan) {
        return plan.sites().stream().flatMap(site -> site.routes().stream());
    }
}
