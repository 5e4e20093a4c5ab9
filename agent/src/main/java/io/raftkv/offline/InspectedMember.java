package io.raftkv.offline;

/** @param name the address where no record names the member */
record InspectedMember(String name, String address, String suffrage, boolean self) {}
