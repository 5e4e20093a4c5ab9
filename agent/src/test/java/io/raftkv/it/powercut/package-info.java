/** Simulates power cuts under real agents, on file systems that lose unsynced data. Mounting requires root. */
package io.raftkv.it.powercut;
