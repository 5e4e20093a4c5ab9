package io.raftkv.ctl.feature.member;

import java.util.List;
import java.util.Optional;

/** A membership change as the command line describes it, before it is planned. */
record MemberChangeRequest(
        List<String> joining, Optional<NamedHost> host, List<String> leaving, boolean wipes, boolean deletes) {
    static MemberChangeRequest join(NamedHost host) {
        return new MemberChangeRequest(List.of(host.entry().id()), Optional.of(host), List.of(), false, false);
    }

    static MemberChangeRequest rebuild(String id) {
        return new MemberChangeRequest(List.of(id), Optional.empty(), List.of(), false, false);
    }

    static MemberChangeRequest replace(String id, NamedHost host, boolean wipes) {
        return new MemberChangeRequest(List.of(host.entry().id()), Optional.of(host), List.of(id), wipes, false);
    }

    static MemberChangeRequest wipe(String id, boolean deletes) {
        return new MemberChangeRequest(List.of(), Optional.empty(), List.of(id), true, deletes);
    }

    /** Returns whether a planned change has the same nodes, and does nothing to their data that was not requested. */
    boolean covers(MemberChangeParameters change) {
        return joining.equals(change.joiningIds())
                && leaving.equals(change.leavingIds())
                && change.arrivals().stream().noneMatch(node -> node.comesBack() && host.isPresent())
                && change.departures().stream()
                        .allMatch(node -> node.place() == null || (wipes && node.deletes() == deletes));
    }
}
