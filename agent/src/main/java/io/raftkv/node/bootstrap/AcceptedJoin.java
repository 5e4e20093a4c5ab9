package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.JoinResponse;

/** The cluster's response to a successful join, and the instance ID used in the request. */
record AcceptedJoin(JoinResponse response, String instanceId) {}
