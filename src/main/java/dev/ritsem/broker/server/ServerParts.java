package dev.ritsem.broker.server;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.HeldFiles;
import dev.ritsem.wire.transport.RequestMemory;

/**
 * What all connections of a node share.
 *
 * @param unauthenticated memory of connections whose clients have yet to authenticate
 * @param known the transient holdings of the node's memory budget
 */
record ServerParts(
    RequestMemory memory,
    SharedBudget<String> unauthenticated,
    SharedBudget<String> known,
    HeldFiles files,
    ServerCounters counters,
    RequestMetrics requests,
    BoundedLog log,
    Clock clock,
    SlowClients slow,
    LongRounds rounds) {}
