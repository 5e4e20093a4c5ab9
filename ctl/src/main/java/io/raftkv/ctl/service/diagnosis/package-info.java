/** Advisory checks that {@code status} and {@code doctor} share. */
package io.raftkv.ctl.service.diagnosis;
