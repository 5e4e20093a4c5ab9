/** Route tests of the Consul API, which run against RaftKV and against a real Consul. */
package io.raftkv.it.consul;
