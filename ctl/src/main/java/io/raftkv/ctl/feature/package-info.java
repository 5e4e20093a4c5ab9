/** One package per group of commands. A feature never imports another feature; shared code is a service. */
package io.raftkv.ctl.feature;
