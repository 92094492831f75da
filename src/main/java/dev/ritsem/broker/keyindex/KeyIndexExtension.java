package dev.ritsem.broker.keyindex;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.PrefixExecutor;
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

  /** The indexes' share of the node's threads. */
  private final Map<Executor, Executor> threads = new ConcurrentHashMap<>();

  /** Each log directory's part of that share, in which topic prefixes take turns. */
  private final Map<Executor, PrefixExecutor> turns = new ConcurrentHashMap<>();

  private final int threadsMax;

  /** One that uses as few threads as possible. */
  public KeyIndexExtension(long heapBytes) {
    this(heapBytes, 1);
  }

  /**
   * @param heapBytes what all indexes together may take
   * @param blockingIoThreads the size of the pool, most of which is left to the logs
   */
  public KeyIndexExtension(long heapBytes, int blockingIoThreads) {
    this.memory = new KeyIndexMemory(heapBytes);
    this.threadsMax = Math.min(memory.threadsMax(), Math.max(2, blockingIoThreads * 2 / 5));
  }

  /** Locates records at a leader. Fails with a {@link dev.ritsem.base.WireException}. */
  static CompletionStage<KeyLookup> find(Partition leader, KeyRead read, String account) {
    return leader.askLeader(KeyIndexRole.class, role -> role.find(read, account));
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
    Executor ofIndexes =
        threads.computeIfAbsent(
            context.blockingIo(), all -> FairExecutor.inOrder(all, threadsMax).of(this));
    PrefixExecutor shared =
        turns.computeIfAbsent(
            context.directory().allButOneOf(ofIndexes, threadsMax), PrefixExecutor::new);
    return new KeyIndexRole(context, memory, shared.of(context.log().id().topic()));
  }
}
