/** Commands that list, describe, drain, stop, start and restart nodes, and show their logs. */
package io.raftkv.ctl.feature.node;
