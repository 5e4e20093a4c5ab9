package io.raftkv.ctl.service.rolling;

/** The journaled parameters of a {@link RollingOperation}. Each operation kind defines its own JSON format. */
public interface RolloutParameters {
    RollingUpdatePlan rolling();
}
