package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.directory.DiskReserve;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.wire.transport.BoundedLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** A home that has one log, opened by the test. */
public record TestHome(
    @Nullable CompletionStage<Log> log,
    Runnable lowerCheckpoints,
    FlushRounds flushes,
    ReplayThreads replays,
    Executor reads)
    implements LogHome {
  public TestHome(@Nullable CompletionStage<Log> log) {
    this(log, Runnable::run);
  }

  TestHome(@Nullable CompletionStage<Log> log, Executor reads) {
    this(log, () -> {}, new FlushRounds(), new ReplayThreads(), reads);
  }

  @Override
  public DirectoryThreads threads() {
    return DirectoryThreads.ALL;
  }

  @Override
  public CompletionStage<Log> open(ReplicaHandle partition, ReplicaState decided) {
    if (log == null) {
      throw new IllegalStateException("nothing is opened in this test");
    }
    return log;
  }

  @Override
  public CompletionStage<Void> checkpointTruncation(Log truncated) {
    lowerCheckpoints.run();
    return CompletableFuture.completedStage(null);
  }

  @Override
  public long cleanedUpTo(Log cleaned) {
    return 0;
  }

  @Override
  public void checkpointCleaned(LogCompaction cleaning, long cleanedUpToOffset) {
    // Nothing is written down in these tests.
  }

  @Override
  public Executor reads(String topic) {
    return reads;
  }

  @Override
  public CompletionStage<Void> repair(Log damaged, LogRepair repair) {
    repair.run(damaged);
    return CompletableFuture.completedStage(null);
  }

  @Override
  public void delete(Log removed) {
    removed.delete();
  }

  @Override
  public DiskReserve reserve() {
    return new DiskReserve();
  }

  @Override
  public BoundedLog deletions() {
    return new BoundedLog(LoggerFactory.getLogger("Retention"), SystemClock.INSTANCE);
  }
}
