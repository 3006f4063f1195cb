package io.berth.templates;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.Schedule;
import java.util.List;
import org.junit.jupiter.api.Test;

class RuleEventsTest {
    @Test
    void shouldNameTheRuleForEachTargetThatHasNoInput() {
        final String rule =
                """
                  Rule:
                    Type: AWS::Events::Rule
                    Properties:
                      Name: cleanup
                      ScheduleExpression: rate(1 day)
                      Targets:
                        - {Id: a, Arn: !GetAtt Fn.Arn}
                        - {Id: b, Arn: !GetAtt Fn.Arn}
                        - {Id: c, Arn: !GetAtt Fn.Arn, Input: '[1]'}
                """;
        final String event =
                """
                {"version":"0","id":"<aws.scheduler.execution-id>","detail-type":"Scheduled Event","source":"aws.events",\
                "account":"000000000000","time":"<aws.scheduler.scheduled-time>","region":"us-east-1",\
                "resources":["arn:aws:events:us-east-1:000000000000:rule/cleanup"],"detail":{}}""";

        assertEquals(
                List.of(event, event, "[1]"),
                Plans.read(Plans.FUNCTION + rule).schedules().stream()
                        .map(Schedule::input)
                        .toList());
    }
}
