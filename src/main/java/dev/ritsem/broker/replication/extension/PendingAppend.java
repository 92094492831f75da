package dev.ritsem.broker.replication.extension;

import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.LeaderRole;
import java.util.function.Consumer;

/** An append that has reached the owner of a log, and must be answered exactly once. */
public interface PendingAppend {
  AppendRequest request();

  /** Takes the answer. */
  Consumer<AppendResult> listener();

  /** Passes the append on to the leader, which answers it. */
  void applyTo(LeaderRole leader, Log log);
}
