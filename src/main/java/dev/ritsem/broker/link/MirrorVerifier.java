package dev.ritsem.broker.link;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.metadata.link.LinksImage.Mirrored;
import dev.ritsem.wire.calls.MirrorComparison;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads both sides of a mirror as a consumer, and compares them. A step keeps no state, so any
 * broker can take the next one. On the link's thread.
 */
final class MirrorVerifier {
  private static final String OWN = "This cluster's inter-broker user";
  private static final String SOURCE = "The link's user at the source";

  private final ClusterClient own;
  private final Executor thread;
  private final SourceCluster source;

  MirrorVerifier(RunningLinks.Parts node, Executor thread, SourceCluster source) {
    this.own = new ClusterClient(node.brokers(), node.self());
    this.thread = thread;
    this.source = source;
  }

  /** Compares from an offset on, or from where both sides have records. */
  CompletionStage<MirrorComparison> step(Mirrored one, int partition, long offset) {
    TopicIdPartition copy = new TopicIdPartition(one.topic().id(), one.topic().name(), partition);
    TopicIdPartition original =
        new TopicIdPartition(one.mirror().sourceId(), one.mirror().sourceTopic(), partition);
    // In this order, the mirror is never ahead of an intact source.
    return explained(ReadPartition.find(own, copy), OWN)
        .thenComposeAsync(
            ours ->
                explained(source.ask(cluster -> ReadPartition.find(cluster, original)), SOURCE)
                    .thenCompose(theirs -> compare(theirs, ours, offset, one.isCompacted())),
            thread)
        .whenCompleteAsync(
            (result, failure) -> {
              if (failure != null) {
                source.reconnect();
              }
            },
            thread);
  }

  private CompletionStage<MirrorComparison> compare(
      ReadPartition theirs, ReadPartition ours, long offset, boolean isCompacted) {
    long mirrorEnd = ours.offsets().to();
    long sourceEnd = theirs.offsets().to();
    long from = Math.max(offset, Math.max(ours.offsets().from(), theirs.offsets().from()));
    long to = Math.min(mirrorEnd, sourceEnd);
    if (from >= to) {
      boolean differs = sourceEnd < mirrorEnd;
      return CompletableFuture.completedFuture(
          new MirrorComparison(to, differs, mirrorEnd, sourceEnd, 0, 0));
    }
    return explained(theirs.fetch(from), SOURCE)
        .thenCombineAsync(
            explained(ours.fetch(from), OWN),
            (original, copy) -> {
              BatchComparison found =
                  BatchComparison.of(original, copy, new OffsetRange(from, to), isCompacted);
              if (found.nextOffset() == from && !found.differs()) {
                throw new TimeoutException("A leader has sent no records at offset " + from);
              }
              return new MirrorComparison(
                  found.nextOffset(),
                  found.differs(),
                  mirrorEnd,
                  sourceEnd,
                  found.equalBatches(),
                  found.compactedBatches());
            },
            thread);
  }

  /** A missing permission is not worth a retry, and is not that of the caller. */
  private static <T> CompletionStage<T> explained(CompletionStage<T> read, String user) {
    return read.exceptionallyCompose(failure ->
        CompletableFuture.failedStage(
            CompletionCause.of(failure) instanceof AuthorizationException
                ? WireException.invalidRequest(user + " lacks the Read permission on the topic")
                : failure));
  }

  void close() {
    source.close();
  }
}
