/**
 * The operations campaign, which runs each procedure on a cluster that already has a fault and follows the printed
 * advice. {@code packaging/lab/README.md} shows how to run it. A round passes if all of these statements hold:
 *
 * <ul>
 *   <li>{@code status} and {@code doctor} report the condition, and no failure of another node.
 *   <li>The command completes, refuses without a change, or stops resumably. If a runbook prescribes the procedure for
 *       the condition, the command completes.
 *   <li>The first remedy works. The test runs the command that an error advises, or else the first action of {@code
 *       doctor}, and repairs the fault or supplies a host only when an action asks for that.
 *   <li>No command fails and then succeeds when it is repeated, unless something was repaired in between.
 *   <li>No acknowledged write is lost beyond what a plan announced. Reads are linearizable, and each watcher receives
 *       every write.
 *   <li>The lock never has two holders, except for one TTL after a restore.
 *   <li>The latest backup and a random moment in the recovery window restore to the expected keys.
 *   <li>{@code timeline} shows the fault with its cause, then the procedure, and no other failure.
 * </ul>
 */
package io.raftkv.ctl.lab.campaign;
