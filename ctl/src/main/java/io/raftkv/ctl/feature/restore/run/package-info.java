/** Restores a backup to one data directory or a whole cluster. {@code RestoreSteps} builds the operation from the {@code RestoreParameters} in its journal alone. */
package io.raftkv.ctl.feature.restore.run;
