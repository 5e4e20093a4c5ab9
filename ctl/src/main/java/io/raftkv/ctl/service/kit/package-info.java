/** Collects, stores and reads recovery kits. See {@code agent/docs/formats/kit.md}. */
package io.raftkv.ctl.service.kit;
