package io.berth.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.ops.admin.AdminSession;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FunctionOptionsTest {
    @ParameterizedTest
    @CsvSource({
        ",f,default,f",
        ",shop/f,shop,f",
        ",shop/f:live,shop,f:live",
        ",old/f,default,old/f",
        ",old/f:$LATEST,default,old/f:$LATEST",
        ",default/old/f,default,old/f",
        "bank,shop/f,bank,shop/f",
        ",/f,default,/f",
        ",f/,default,f/"
    })
    void shouldSplitOffATenantUnlessTheLiteralNameWins(
            final String option, final String argument, final String tenant, final String name) {
        final FunctionOptions function = new FunctionOptions(option, argument);

        function.resolve(
                new AdminSession(null, null, null) {
                    @Override
                    public FunctionInfo findFunction(final String owner, final String wanted) {
                        return "default".equals(owner) && "old/f".equals(wanted)
                                ? new FunctionInfo(
                                        1,
                                        FunctionSettings.defaults(owner, wanted),
                                        1,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0)
                                : null;
                    }
                });

        assertEquals(List.of(tenant, name), List.of(function.tenant(), function.name()));
    }
}
