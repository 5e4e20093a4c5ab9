/** Who may do what: tokens, and the operator's own way in. A secret is made here, and the cluster gets only its hash. */
package io.raftkv.ctl.access;
