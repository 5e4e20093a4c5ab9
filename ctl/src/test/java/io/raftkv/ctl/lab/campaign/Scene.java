package io.raftkv.ctl.lab.campaign;

/**
 * The inputs that a round's condition and procedure share.
 *
 * @param before the healthy cluster at the start of the round
 * @param target the node that the condition affects, and that the procedure removes or replaces
 * @param seed the round's seed, which is also used to make names and values unique
 */
record Scene(Deployment deployment, ClusterView before, String target, long seed) {
    Workstation workstation() {
        return deployment.workstation();
    }

    String spareHost() {
        return before.spareHosts().get(0);
    }

    /** Runs a script in {@code packaging/lab}. */
    void lab(String... command) throws Exception {
        workstation().note("lab " + String.join(" ", command));
        deployment.lab().require(command);
    }
}
