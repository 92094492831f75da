package dev.ritsem.client.internal.group;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.BoundedSourceQueue;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.CommitOrder;
import dev.ritsem.client.Committer;
import dev.ritsem.client.CommitterSettings;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.commit.DeliveredOffset;
import dev.ritsem.client.internal.commit.OffsetCommitter;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Committers whose sources are restarted: each source holds the records that it has fetched. */
class EndedSourcesTest {
  private static final class Committing implements OffsetCommitter {
    @Override
    public CompletionStage<Done> commit(List<DeliveredRecord> done, CommitOrder order) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }

    @Override
    public CompletionStage<Optional<GroupMemberIdentity>> memberOf(
        Set<AssignedPartition> partitions, int outdated) {
      return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public void committedElsewhere(List<DeliveredRecord> records) {}

    @Override
    public void addFlusher(Flusher flusher) {}

    @Override
    public void removeFlusher(Flusher flusher) {}
  }

  private static WeakReference<OffsetCommitter> offer(BoundedSourceQueue<CommittableOffset> queue) {
    OffsetCommitter source = new Committing();
    AssignedPartition partition =
        new AssignedPartition(new TopicPartition("t", 0), new Uuid(1, 2), false);
    DeliveredRecord record = new DeliveredRecord(partition, 0, 0);
    assertThat(queue.offer(new DeliveredOffset(source, record, "g", 1, null)).isEnqueued())
        .isTrue();
    return new WeakReference<>(source);
  }

  @Test
  void areNotKeptByTheCommitter() throws Exception {
    ActorSystem system = ActorSystem.create("committing");
    try {
      AtomicInteger commits = new AtomicInteger();
      BoundedSourceQueue<CommittableOffset> queue =
          Source.<CommittableOffset>queue(8)
              .via(Committer.flow(CommitterSettings.create().withMaxBatch(1)))
              .toMat(Sink.foreach(done -> commits.incrementAndGet()), Keep.left())
              .run(system);
      WeakReference<OffsetCommitter> ended = offer(queue);
      await(() -> commits.get() == 1);
      offer(queue);
      await(() -> commits.get() == 2);

      await(() -> {
        System.gc();
        return ended.get() == null;
      });
      queue.complete();
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }
}
