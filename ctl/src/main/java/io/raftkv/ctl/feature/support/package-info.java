/** What somebody else needs to help with a cluster, in one archive that has no keys, values or secrets. */
package io.raftkv.ctl.feature.support;
