package dev.ritsem.broker.server;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.HeldFiles;
import dev.ritsem.wire.transport.RequestMemory;
import java.util.function.Consumer;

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
    ConnectionSlots slots,
    ServerCounters counters,
    RequestMetrics requests,
    BoundedLog log,
    Clock clock,
    SlowClients slow,
    LongRounds rounds) {
  /** Counts the files that one connection of a user keeps open. */
  HeldFiles.Holder filesOf(String account, Consumer<String> evict) {
    String reason = "file descriptors are short, and this client's unsent responses hold the most";
    return files.holder(account, () -> evict.accept(reason));
  }
}
