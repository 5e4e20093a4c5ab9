package io.raftkv.ctl.base.cluster;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Optional;

/**
 * A node that the context still lists, although the cluster has removed the node.
 *
 * @param node the node's status, whose ID is a URL if the context lists only the endpoint
 * @param removedBy empty if the operator was not recorded or the caller may not read the record
 * @param account the operator's account, as the operator's machine reported it
 */
public record FormerMember(
        String id, NodeStatus node, Instant removed, Optional<String> removedBy, Optional<String> account) {
    String describe() {
        ZonedDateTime time = removed.atZone(ZoneId.systemDefault());
        LocalDate day = time.toLocalDate();
        return id + " was removed" + removedBy.map(name -> " by " + name).orElse("") + " at "
                + DateTimeFormatter.ofPattern("HH:mm").format(time)
                + (day.equals(LocalDate.now(time.getZone())) ? "" : " on " + day);
    }
}
