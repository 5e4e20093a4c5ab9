/**
 * The operations campaign, which runs each procedure on a cluster that already has a fault and follows the printed
 * advice. See {@code packaging/lab/README.md}.
 */
package io.raftkv.ctl.lab.campaign;
