package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.JoinResponse;

/** The answer of the cluster, and the instance id under which this node asked. */
record AcceptedJoin(JoinResponse response, String instanceId) {}
