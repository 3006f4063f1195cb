package io.berth.ops.doctor;

/** The JVM that would run a node. {@code feature} is its major version. */
record JavaFacts(int feature, String version, String vendor) {
    static JavaFacts ofThisJvm() {
        return new JavaFacts(
                Runtime.version().feature(),
                Runtime.version().toString(),
                System.getProperty("java.vendor"));
    }
}
