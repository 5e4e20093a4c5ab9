package io.raftkv.ctl.feature.member;

/**
 * A node that comes.
 *
 * @param address of its Raft port, as members know it
 * @param instance the life of the data directory that begins; {@code null} for a founder
 * @param aside where old data goes that is there; {@code null} for none
 * @param ran whether its service ran before
 * @param comesBack whether it was a member under this name: then that ends first
 * @param bytes about how much it will receive; 0 when not known
 * @param outfit {@code null} where everything is installed already
 */
record JoiningNode(
        MemberLocation place,
        String address,
        String instance,
        String aside,
        boolean ran,
        boolean nonvoter,
        boolean comesBack,
        long bytes,
        AgentInstallSpec outfit) {
    String id() {
        return place.id();
    }
}
