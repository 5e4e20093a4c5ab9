/** Tests of backup repositories. */
package io.raftkv.ctl.service.repository;
