/** Tests the etcd API with a third-party client. The contracts also run against etcd. */
package io.raftkv.it.etcd;
