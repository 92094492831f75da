package dev.ritsem.server;

import dev.ritsem.model.Clock;
import dev.ritsem.model.SharedBudget;
import dev.ritsem.transport.BoundedLog;
import dev.ritsem.transport.RequestMemory;

/**
 * What all connections of a node share.
 *
 * @param unauthenticated memory of connections whose clients have yet to authenticate
 * @param known memory of the other connections, without their requests
 */
record ServerParts(
    RequestMemory memory,
    SharedBudget<Object> unauthenticated,
    SharedBudget<Object> known,
    ServerCounters counters,
    RequestMetrics requests,
    BoundedLog log,
    Clock clock) {}
