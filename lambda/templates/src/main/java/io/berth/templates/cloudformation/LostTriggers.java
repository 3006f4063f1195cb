package io.berth.templates.cloudformation;

import io.berth.document.Node;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the functions and queues that a resource would call or feed, if it were not left out. */
final class LostTriggers {
    /** The property that has the targets, by type. */
    private static final Map<String, String> TARGETS =
            Map.ofEntries(
                    Map.entry("AWS::SNS::Topic", "Subscription"),
                    Map.entry("AWS::SNS::Subscription", "Endpoint"),
                    Map.entry("AWS::S3::Bucket", "NotificationConfiguration"),
                    Map.entry("Custom::S3BucketNotifications", "NotificationConfiguration"),
                    Map.entry("AWS::Events::Rule", "Targets"),
                    Map.entry("AWS::Pipes::Pipe", "Target"),
                    Map.entry("AWS::Logs::SubscriptionFilter", "DestinationArn"),
                    Map.entry("AWS::CloudWatch::Alarm", "AlarmActions"),
                    Map.entry("AWS::Cognito::UserPool", "LambdaConfig"),
                    Map.entry("AWS::IoT::TopicRule", "TopicRulePayload"),
                    Map.entry("AWS::ElasticLoadBalancingV2::TargetGroup", "Targets"),
                    Map.entry("AWS::AppSync::DataSource", "LambdaConfig"),
                    Map.entry("AWS::SES::ReceiptRule", "Rule"),
                    Map.entry("AWS::Serverless::StateMachine", "DefinitionSubstitutions"),
                    Map.entry("AWS::StepFunctions::StateMachine", "DefinitionSubstitutions"));

    private static final List<String> FUNCTIONS =
            List.of(
                    Functions.SAM_TYPE,
                    "AWS::Lambda::Function",
                    "AWS::Lambda::Alias",
                    "AWS::Lambda::Version");

    private LostTriggers() {}

    /**
     * Returns what to append to the reason, or nothing. It evaluates nothing, because an error in a
     * resource that is left out must not stop a deployment.
     */
    static String of(final Stack stack, final String type, final Node resource) {
        final String key = TARGETS.get(type);
        if (key == null || !resource.get("Properties").has(key)) {
            return "";
        }
        return Stream.of(
                        resource.get("Properties")
                                .get(key)
                                .toString()
                                .split("(?:Fn::\\w+|[^\\w-])++"))
                .distinct()
                .map(stack::resource)
                .filter(Objects::nonNull)
                .filter(target -> !target.isLeftOut())
                .map(LostTriggers::lossOf)
                .collect(Collectors.joining());
    }

    private static String lossOf(final Resource target) {
        if (FUNCTIONS.contains(target.type())) {
            return "; function " + target.id() + " loses this trigger";
        }
        return target.type().equals(Queues.TYPE)
                ? "; queue " + target.id() + " gets no messages from it"
                : "";
    }
}
