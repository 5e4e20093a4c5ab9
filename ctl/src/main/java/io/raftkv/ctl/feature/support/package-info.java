/** Collects a cluster's diagnostic data into a support bundle, a single archive without keys, values or secrets. */
package io.raftkv.ctl.feature.support;
