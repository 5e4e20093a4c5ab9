package io.raftkv.ctl.member;

import io.raftkv.ctl.context.NodeEntry;
import io.raftkv.ctl.setup.ConfigEdit;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Everything that defines one change of the members, as stored in its journal.
 *
 * @param cluster name of the context
 * @param arrivals who comes, or comes back
 * @param departures who leaves
 * @param remarks what the operator should know before it begins
 * @param closed {@code null} unless a cluster is created that is closed from its first start on
 */
record MemberChange(
        String cluster,
        String clusterId,
        List<JoiningNode> arrivals,
        List<LeavingNode> departures,
        List<String> remarks,
        Closed closed) {
    MemberChange {
        arrivals = List.copyOf(arrivals);
        departures = List.copyOf(departures);
        remarks = List.copyOf(remarks);
    }

    MemberChange(
            String cluster,
            String clusterId,
            List<JoiningNode> arrivals,
            List<LeavingNode> departures,
            List<String> remarks) {
        this(cluster, clusterId, arrivals, departures, remarks, null);
    }

    /** @param names that every certificate has besides those of its node */
    record Closed(List<String> names) {
        Closed {
            names = List.copyOf(names);
        }
    }

    /** A node of an inventory; what is not given there is {@code null}. */
    record Place(String id, String http, String ssh, String service, String dataDir, boolean sudo) {
        static Place of(NodeEntry entry) {
            return new Place(
                    entry.id(),
                    entry.http(),
                    entry.ssh().orElse(null),
                    entry.service().orElse(null),
                    entry.dataDir().map(Path::toString).orElse(null),
                    entry.sudo());
        }

        NodeEntry entry() {
            return new NodeEntry(
                    id,
                    http,
                    Optional.ofNullable(ssh),
                    Optional.ofNullable(service),
                    Optional.ofNullable(dataDir).map(Path::of),
                    sudo);
        }
    }

    /**
     * What a new machine gets.
     *
     * @param mark of the program, which was brought there
     * @param version of it, or the name of its package
     * @param before mark of the program that was there; {@code null} for none
     * @param source member whose configuration it gets; {@code null} for the one that the package brings
     * @param file where that stands
     * @param edits what is different in it
     */
    record Installation(
            String mark, String version, String before, String source, String file, List<ConfigEdit> edits) {
        Installation {
            edits = List.copyOf(edits);
        }
    }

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
            Place place,
            String address,
            String instance,
            String aside,
            boolean ran,
            boolean nonvoter,
            boolean comesBack,
            long bytes,
            Installation outfit) {
        String id() {
            return place.id();
        }
    }

    /**
     * A node that leaves.
     *
     * @param place {@code null} when its machine stays as it is
     * @param ran whether its service ran, and could do so again with its data
     * @param aside where its data goes; {@code null} if there is none
     * @param deletes whether that is deleted
     */
    record LeavingNode(String id, Place place, String aside, boolean ran, boolean deletes) {}

    /** Who comes, or comes back. */
    List<String> come() {
        return arrivals.stream().map(JoiningNode::id).toList();
    }

    /** The same, as an inventory has them. */
    List<NodeEntry> places() {
        return arrivals.stream().map(arrival -> arrival.place().entry()).toList();
    }

    /** Who leaves. */
    List<String> gone() {
        return departures.stream().map(LeavingNode::id).toList();
    }
}
