/** Logic that several features share. Services use neither Picocli nor {@code Invocation}. */
package io.raftkv.ctl.service;
