/** The data of single nodes: their snapshots, and the files of a stopped node checked, compared and repaired. */
package io.raftkv.ctl.feature.data;
