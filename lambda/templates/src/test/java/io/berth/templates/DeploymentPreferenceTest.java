package io.berth.templates;

import static io.berth.templates.Plans.FUNCTION;
import static io.berth.templates.Plans.missing;
import static io.berth.templates.Plans.omitted;
import static io.berth.templates.Plans.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeploymentPreferenceTest {
    private static String template(final String preference) {
        return FUNCTION
                + "      AutoPublishAlias: live\n      DeploymentPreference: "
                + preference
                + "\n";
    }

    private static TrafficShift shiftOf(final Application application) {
        return application.functions().get(0).aliases().get(0).shift();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Canary10Percent5Minutes | [10] | 5",
                "\" canary25percent30minutes \" | [25] | 30",
                "Linear10PercentEvery1Minute | [10, 20, 30, 40, 50, 60, 70, 80, 90] | 1",
                "CodeDeployDefault.LambdaLinear40PercentEvery2Minutes | [40, 80] | 2"
            })
    void shouldReadTheStepsFromTheType(
            final String type, final String percents, final int minutes) {
        final Application application = read(template("{Type: " + type + "}"));
        assertEquals(percents, shiftOf(application).percents().toString());
        assertEquals(Duration.ofMinutes(minutes), shiftOf(application).stepTime());
        assertEquals(List.of(), application.omissions());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{Type: AllAtOnce} | []",
                "{Enabled: False, Type: Canary10Percent5Minutes, Hooks: {PreTraffic: x}} | []",
                "{Type: Canary0Percent5Minutes} | [Fn.DeploymentPreference.Type]",
                "{Type: !ImportValue config} | [Fn.DeploymentPreference.Type]"
            })
    void shouldMoveAtOnceAndReportATypeThatItCannotFollow(
            final String preference, final String reported) {
        final Application application = read(template(preference));
        assertNull(shiftOf(application));
        assertEquals(reported, omitted(application, true).toString());
        assertEquals(List.of(), missing(application));
    }

    @Test
    void shouldMergeGlobalsAndLeaveOutAlarmsAndHooksWithoutAskingForValues() {
        final Application application =
                read(
                        "Globals: {Function: {DeploymentPreference: {Type: Canary10Percent5Minutes}}}\n"
                                + template(
                                        "{Alarms: [!ImportValue alarm], Hooks: {PreTraffic: !ImportValue hook}}"));
        assertEquals(new TrafficShift(List.of(10), Duration.ofMinutes(5)), shiftOf(application));
        assertEquals(
                List.of("Fn.DeploymentPreference.Alarms", "Fn.DeploymentPreference.Hooks"),
                omitted(application, true));
        assertEquals(List.of(), missing(application));
    }

    @Test
    void shouldSayThatAPreferenceNeedsAnAlias() {
        final Application application =
                read(FUNCTION + "      DeploymentPreference: {Type: Canary10Percent5Minutes}\n");
        assertEquals(
                List.of("a rollout needs AutoPublishAlias, so all traffic moves at once"),
                application.omissions().stream().map(Omission::reason).toList());
    }
}
