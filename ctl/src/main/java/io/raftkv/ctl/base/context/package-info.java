/**
 * Selects the cluster that a command uses, from contexts in YAML files and their overrides.
 *
 * <p>The order of precedence is: flag, environment, {@code --config} file,
 * {@code $XDG_CONFIG_HOME/raftkvctl/config.yaml}, {@code /etc/raftkvctl/config.yaml}. A context file may name a token
 * file, but never contains a token. Files are replaced by writing and renaming a temporary file. Depends on
 * {@code output} and SnakeYAML.
 */
package io.raftkv.ctl.base.context;
