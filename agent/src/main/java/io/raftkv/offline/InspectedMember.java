package io.raftkv.offline;

/**
 * A cluster member according to a stopped node's data.
 *
 * @param name the node ID, or the address if there is no member record
 */
record InspectedMember(String name, String address, String suffrage, boolean self) {}
