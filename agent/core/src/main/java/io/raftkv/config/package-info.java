/**
 * Loads and validates the agent's configuration.
 *
 * <p>The order of precedence is flag, environment, file, default. An unknown key is an error that suggests the nearest
 * valid key, and all problems are reported at once with file and line. Parsing, defaults, suggestions and
 * {@code agent/docs/configuration.md} are all derived from {@code ConfigKeys}. Loading binds no port and touches no
 * data, so {@code raftkvctl} also uses it to validate files. Loading is not thread-safe, but the result is immutable.
 * The package uses only {@code api}, {@code disk}, to read text, and {@code tls}.
 */
package io.raftkv.config;
