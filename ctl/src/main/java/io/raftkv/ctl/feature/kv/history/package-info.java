/**
 * Shows, compares and reverts past changes to keys.
 *
 * <p>{@link KeyHistoryPlan} decides which backups to read and when to switch to a node's log, and
 * {@link KeyHistoryReader} replays them in order with the agent's offline command. For {@code kv diff} and
 * {@code kv undo}, {@link PeriodReader} cuts the same logs at a period's two ends. {@link UndoPlan} compares those
 * states with the live keys.
 */
package io.raftkv.ctl.feature.kv.history;
