package io.raftkv.ctl.feature.member;

/**
 * A node that leaves.
 *
 * @param place {@code null} when its machine stays as it is
 * @param ran whether its service ran, and could do so again with its data
 * @param aside where its data goes; {@code null} if there is none
 * @param deletes whether that is deleted
 */
record LeavingNode(String id, MemberLocation place, String aside, boolean ran, boolean deletes) {}
