package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.journal.Step;
import java.util.List;

/**
 * The steps that set up a cluster's hosts, in groups that run in this order. No step starts a node.
 *
 * @param login stores an administrator token, and needs a serving bootstrap node
 */
public record ProvisioningSteps(List<Step> install, List<Step> credentials, List<Step> configure, Step login) {}
