package io.raftkv.ctl.feature.context;

import io.raftkv.ctl.base.context.Context;
import java.util.List;

/**
 * The changes that make a context match its cluster.
 *
 * @param context the updated context
 * @param skipped the reasons that members could not be added or updated
 * @param changesHosts whether later commands would act on a host, service or directory that the cluster supplied
 */
record ContextSyncPlan(Context context, List<String> steps, List<String> skipped, boolean changesHosts) {}
