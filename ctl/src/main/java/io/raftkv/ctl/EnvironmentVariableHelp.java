package io.raftkv.ctl;

import java.util.LinkedHashMap;
import java.util.Map;

/** Documents the environment variables for the help and the man page. */
final class EnvironmentVariableHelp {
    private EnvironmentVariableHelp() {}

    static Map<String, String> descriptions() {
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put("RAFTKVCTL_CONTEXT", "Default for --context.");
        variables.put("RAFTKVCTL_CONFIG", "Default for --config.");
        variables.put("RAFTKVCTL_ENDPOINTS", "Default for --endpoints.");
        variables.put("RAFTKVCTL_OUTPUT", "Default for --output.");
        variables.put("RAFTKVCTL_TIMEOUT", "Default for --timeout.");
        variables.put("RAFTKVCTL_TOKEN", "The bearer token. RAFTKVCTL_TOKEN_FILE is safer.");
        variables.put("RAFTKVCTL_TOKEN_FILE", "Default for --token-file.");
        variables.put("RAFTKVCTL_CA", "Default for --ca.");
        variables.put("RAFTKVCTL_REPO", "Default for --repo.");
        variables.put("RAFTKVCTL_KEY_FILE", "Default for --key-file.");
        variables.put("RAFTKVCTL_PASSPHRASE_FILE", "Default for --passphrase-file.");
        variables.put("RAFTKVCTL_SSH", "The SSH client used to connect to hosts.");
        variables.put("RAFTKVCTL_SSH_CONFIG", "The SSH client's configuration file.");
        variables.put(
                "RAFTKVCTL_JAVA_OPTS", "JVM options. Unlike JAVA_OPTS, they also apply to 'lock' and 'kv watch'.");
        variables.put("RAFTKVCTL_DEBUG", "If set, unexpected errors are printed with a stack trace.");
        variables.put("RAFTKV_AGENT", "Path of the local raftkv-agent, if it is not on the PATH.");
        variables.put("NO_COLOR", "If set, output is not colored.");
        variables.put("RAFTKVCTL_REVISION", "Set by 'kv watch'. The child process reads data at least this recent.");
        variables.put("RAFTKV_LOCK_KEY", "Set by 'lock' to the lock's key.");
        variables.put("RAFTKV_LOCK_FENCE", "Set by 'lock' to the fencing token, which increases with each holder.");
        variables.put("RAFTKV_LOCK_RUN", "Set by 'lock' to identify the processes to stop if the lock is lost.");
        return variables;
    }
}
