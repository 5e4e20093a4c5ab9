/**
 * Starts real agent processes on damaged data directories, both standalone and as one of three voters. The tests check
 * the output, the exit code and the data that clients read afterward. {@code io.raftkv.damage} runs thousands of
 * similar cases without starting processes.
 */
package io.raftkv.it.damage;
