package io.raftkv.node.start;

import io.raftkv.api.JoinResponse;

/** The answer of the cluster, and the instance id under which this node asked. */
record AcceptedJoin(JoinResponse response, String instanceId) {}
