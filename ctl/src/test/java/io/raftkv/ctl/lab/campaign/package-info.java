/**
 * The operations campaign, which runs each procedure on a cluster that is already in trouble and follows the printed
 * advice. See {@code packaging/lab/README.md}.
 */
package io.raftkv.ctl.lab.campaign;
