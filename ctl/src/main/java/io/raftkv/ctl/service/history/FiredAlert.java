package io.raftkv.ctl.service.history;

import java.time.Instant;

/**
 * One alert from its start to its end, each exact to 15 seconds in a stretch of up to a month.
 *
 * @param severity empty if the rule names none
 * @param subject a node's id, else the instance or repository that it is about; empty for the whole cluster
 * @param since the start of the stretch if it fired already
 * @param until {@code null} if it still fired at the end of the stretch
 */
public record FiredAlert(String name, String severity, String subject, Instant since, Instant until) {}
