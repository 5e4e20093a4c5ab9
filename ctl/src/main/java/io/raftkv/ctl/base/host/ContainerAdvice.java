package io.raftkv.ctl.base.host;

import io.raftkv.ctl.base.context.Context;
import java.util.regex.Pattern;

/** Points to the container runbook when a remedy needs a host, a context file or a CA that a container deployment lacks. */
public final class ContainerAdvice {
    private static final String RUNBOOK = "raftkvctl runbook show containers";

    public static final String TEXT =
            "without SSH, as in containers, see \"Equivalents of host commands\" in: " + RUNBOOK;

    /** The remedies of errors are text, unlike those of findings. */
    private static final Pattern NEEDS_HOST = Pattern.compile(String.join(
            "|",
            "raftkvctl (replace|recover|upgrade|kit|data|config apply|restore run|backup schedule install)\\b",
            "raftkvctl node (start|stop|restart|logs|describe)",
            "raftkvctl (access|auth) (enable|disable|rotate|offboard)",
            "raftkvctl tls (init|add|renew)",
            "raftkvctl context (sync|publish)",
            "systemctl|journalctl|sudo install -d|\\bssh[= ]|SSH access|--install|^--data-dir|(its|node's) host"));

    private ContainerAdvice() {}

    /** Returns whether {@link #TEXT} should follow the remedy. */
    public static boolean isNeeded(Context context, String remedy) {
        return NEEDS_HOST.matcher(remedy).find() && !remedy.contains(RUNBOOK) && !context.hasHostAccess();
    }
}
