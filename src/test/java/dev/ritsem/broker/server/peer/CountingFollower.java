package dev.ritsem.broker.server.peer;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.replication.fetch.FollowedPartition;
import dev.ritsem.broker.replication.fetch.FollowerFetchListener;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.LeaderLink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows a {@link FilePartition} and fetches again as soon as it has an answer. */
final class CountingFollower implements FollowerFetchListener {
  final AtomicLong logEnd = new AtomicLong();
  final AtomicLong highWatermark = new AtomicLong(-1);
  final AtomicLong answers = new AtomicLong();
  final AtomicInteger ups = new AtomicInteger();
  final AtomicInteger downs = new AtomicInteger();
  private final CompletableFuture<FollowedPartition> following = new CompletableFuture<>();
  private final TopicId topicId;
  private final Consumer<ByteBuffer> bytes;

  /** Keeps what came instead of releasing it, if set. */
  volatile @Nullable Consumer<Runnable> keeper;

  CountingFollower(LeaderLink link, TopicId topicId, Consumer<ByteBuffer> bytes) {
    this.topicId = topicId;
    this.bytes = bytes;
    following.complete(link.follow(topicId, 0, this));
  }

  @Override
  public void answered(FollowerFetchRequest fetch, FollowerFetchResponse answer, Runnable release) {
    answers.incrementAndGet();
    if (!(answer instanceof FollowerFetchResponse.Records records)) {
      throw new AssertionError(answer);
    }
    highWatermark.set(records.highWatermark());
    try {
      bytes.accept(records.records().toByteBuffer());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    logEnd.addAndGet(records.records().sizeInBytes());
    boolean again = answer.endsFetch();
    Consumer<Runnable> keep = keeper;
    if (keep == null) {
      release.run();
    } else {
      keep.accept(release);
    }
    if (again) {
      fetch();
    }
  }

  private void fetch() {
    // The link's thread may be here before the constructor is through.
    FollowedPartition way = following.join();
    way.fetch(
        new FollowerFetchRequest(
            topicId,
            0,
            5,
            logEnd.get(),
            logEnd.get() == 0 ? -1 : 5,
            Math.min(highWatermark.get(), logEnd.get()),
            1 << 20));
  }

  @Override
  public void linkUp() {
    ups.incrementAndGet();
    fetch();
  }

  @Override
  public void linkDown() {
    downs.incrementAndGet();
  }
}
