package io.berth.worker.sandbox;

import java.net.URL;
import java.net.URLClassLoader;

/**
 * Loads one function's classes, isolated from the worker and from other functions. The function
 * sees only its jar, the JDK and the function API package.
 */
final class FunctionClassLoader extends URLClassLoader {
    private static final String FUNCTION_PACKAGE = "io.berth.worker.function.";

    static {
        registerAsParallelCapable();
    }

    FunctionClassLoader(final URL jar) {
        super(new URL[] {jar}, ClassLoader.getPlatformClassLoader());
    }

    @Override
    protected Class<?> loadClass(final String name, final boolean resolve)
            throws ClassNotFoundException {
        if (name.startsWith(FUNCTION_PACKAGE)) {
            return FunctionClassLoader.class.getClassLoader().loadClass(name);
        }
        return super.loadClass(name, resolve);
    }
}
