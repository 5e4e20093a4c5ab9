/** Tests interrupted operations, with fake steps and a simulated disk that loses unsynced writes in a crash. */
package io.raftkv.ctl.base.journal;
