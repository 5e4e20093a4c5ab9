package io.raftkv.main;

/** The amount of work in a training run. */
enum AgentTrainingScope {
    /** Enough to load the classes of a single node, in two or three seconds. */
    NODE(1),
    /** Enough to load the classes of a cluster. */
    CLUSTER(1),
    /** Enough for the JVM to compile the paths of a put and a get. Tests set the property. */
    LOAD(Integer.getInteger("raftkv.rehearsalRequests", 100_000));

    final int requests;

    AgentTrainingScope(int requests) {
        this.requests = requests;
    }
}
