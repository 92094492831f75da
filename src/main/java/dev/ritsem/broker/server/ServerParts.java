package dev.ritsem.broker.server;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.RequestMemory;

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
