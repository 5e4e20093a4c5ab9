/**
 * Reading, comparing and conditionally writing many keys. A {@link io.raftkv.ctl.service.keys.KeyState} provides the
 * keys at one point, and a {@link io.raftkv.ctl.service.keys.KeyWritePlan} returns live keys to such a state.
 */
package io.raftkv.ctl.service.keys;
