package dev.ritsem.broker.replication.extension;

import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogAttachment;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.replication.role.LeaderRole;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Optional behaviour of replicas. One instance serves a whole node, and a replica has at most one
 * extension. Thread-safe.
 */
public interface ReplicaExtension {
  /**
   * Whether the replicas of a topic have this extension. That must not change while the topic
   * exists.
   */
  boolean appliesTo(LogConfig config);

  /** Opens the extension's files of a log that was just opened. Blocks. */
  LogAttachment open(Log log) throws IOException;

  /** Begins its part of a role, on the thread of the log's owner. */
  RoleExtension begin(Context context);

  /**
   * What an extension gets for the duration of one role.
   *
   * @param leader null if the replica follows
   * @param directory of the log
   * @param wake has {@link RoleExtension#proceed} called soon; thread-safe
   * @param wakeAfter has {@link RoleExtension#timeReached} called after a delay, unless such a call
   *     is already due
   */
  record Context(
      Log log,
      @Nullable LeaderRole leader,
      Clock clock,
      Executor blockingIo,
      DirectoryThreads directory,
      Runnable wake,
      Consumer<Duration> wakeAfter) {}
}
