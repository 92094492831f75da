package dev.ritsem.broker.keyindex;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.extension.ReplicaExtension;
import dev.ritsem.broker.replication.extension.RoleExtension;
import dev.ritsem.wire.calls.KeyRead;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** Attaches a {@link KeyIndex} to the replicas of topics that have one. */
public final class KeyIndexExtension implements ReplicaExtension {
  private final KeyIndexMemory memory;

  /** The indexes' share of the node's threads, in which topics take turns. */
  private final Map<Executor, FairExecutor> threads = new ConcurrentHashMap<>();

  /**
   * @param heapBytes what all indexes together may take
   */
  public KeyIndexExtension(long heapBytes) {
    this.memory = new KeyIndexMemory(heapBytes);
  }

  /** Locates records at a leader. Fails with a {@link dev.ritsem.base.WireException}. */
  static CompletionStage<KeyLookup> find(Partition leader, KeyRead read) {
    return leader.askLeader(KeyIndexRole.class, role -> role.find(read));
  }

  @Override
  public boolean appliesTo(LogConfig config) {
    return config.hasKeyIndex();
  }

  @Override
  public KeyIndex open(Log log) throws IOException {
    return KeyIndex.open(log);
  }

  @Override
  public RoleExtension begin(Context context) {
    FairExecutor shared =
        threads.computeIfAbsent(
            context.blockingIo(), all -> FairExecutor.inOrder(all, memory.threadsMax()));
    return new KeyIndexRole(context, memory, shared.of(context.log().id().topicId()));
  }
}
