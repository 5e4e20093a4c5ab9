/** Reports cluster status and health to operators, monitoring systems, and scripts that wait for a condition. */
package io.raftkv.ctl.feature.status;
