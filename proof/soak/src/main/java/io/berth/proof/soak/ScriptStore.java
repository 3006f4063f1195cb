package io.berth.proof.soak;

import io.berth.client.FunctionSettings;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.ops.local.LocalCluster;
import io.berth.proof.load.EchoScript;
import java.util.ServiceLoader;

/** Stores the code of {@code soak --runtime}, which only the Lambda platform can pack and run. */
public interface ScriptStore {
    /** Returns the platform's store, or throws if the platform is not installed. */
    static ScriptStore find() {
        return ServiceLoader.load(ScriptStore.class)
                .findFirst()
                .orElseThrow(() -> new UserError(Errors.needsPlatform("--runtime")));
    }

    /** Stores the script, and returns the function's settings with that code. */
    FunctionSettings store(LocalCluster cluster, FunctionSettings function, EchoScript script);
}
