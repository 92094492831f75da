package dev.ritsem.broker.server.peer;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerFetchTarget;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A leader's partition whose records are any bytes of a file and whose offsets count them. The file
 * is read round and round.
 */
final class FilePartition implements FollowerFetchTarget {
  final TopicId topicId;
  final AtomicLong logEnd = new AtomicLong();
  final AtomicLong followerEnd = new AtomicLong();
  final AtomicLong answers = new AtomicLong();
  final AtomicLong lastBrokerEpoch = new AtomicLong();
  final AtomicInteger linksLost = new AtomicInteger();

  /** Slices that were read and not released. */
  final AtomicInteger slicesOut = new AtomicInteger();

  private final FileChannel file;
  private final long fileBytes;
  private final Runnable onFollower;
  private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();

  /**
   * @param onFollower run when the follower has come further
   */
  FilePartition(TopicId topicId, FileChannel file, Runnable onFollower) {
    this.topicId = topicId;
    this.file = file;
    this.onFollower = onFollower;
    try {
      this.fileBytes = file.size();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void append(long bytes) {
    logEnd.addAndGet(bytes);
    waiting.forEach(Waiting::look);
  }

  @Override
  public String topic() {
    return "file";
  }

  @Override
  public FollowerFetchResponse answer(
      FollowerId follower, FollowerFetchRequest fetch, int maxBytes) {
    answers.incrementAndGet();
    lastBrokerEpoch.set(follower.brokerEpoch());
    if (fetch.fetchOffset() > followerEnd.get()) {
      followerEnd.set(fetch.fetchOffset());
      onFollower.run();
      waiting.forEach(Waiting::look);
    }
    long at = fetch.fetchOffset() % fileBytes;
    long bytes = Math.min(Math.min(maxBytes, logEnd.get() - fetch.fetchOffset()), fileBytes - at);
    return new FollowerFetchResponse.Records(
        topicId,
        0,
        fetch.leaderEpoch(),
        followerEnd.get(),
        0,
        followerEnd.get(),
        bytes <= 0 ? RecordsSlice.EMPTY : new Slice(at, (int) bytes));
  }

  @Override
  public @Nullable Waiter awaitLeadership(FollowerFetchRequest fetch, Runnable listener) {
    return null;
  }

  @Override
  public Waiter awaitAppend(FollowerFetchRequest fetch, Runnable listener) {
    return new Waiting(() -> logEnd.get() > fetch.fetchOffset(), listener).begin();
  }

  @Override
  public Waiter awaitProgress(long highWatermark, long logStartOffset, Runnable listener) {
    return new Waiting(() -> followerEnd.get() != highWatermark || logStartOffset != 0, listener)
        .begin();
  }

  @Override
  public void linkLost(FollowerId follower) {
    linksLost.incrementAndGet();
  }

  private final class Waiting implements Waiter {
    private final BooleanSupplier news;
    private final Runnable listener;

    Waiting(BooleanSupplier news, Runnable listener) {
      this.news = news;
      this.listener = listener;
    }

    Waiting begin() {
      waiting.add(this);
      look();
      return this;
    }

    void look() {
      if (news.getAsBoolean() && waiting.remove(this)) {
        listener.run();
      }
    }

    @Override
    public void cancel() {
      waiting.remove(this);
    }
  }

  private final class Slice implements RecordsSlice {
    private final long at;
    private final int bytes;

    Slice(long at, int bytes) {
      this.at = at;
      this.bytes = bytes;
      slicesOut.incrementAndGet();
    }

    @Override
    public boolean isInMemory() {
      return false;
    }

    @Override
    public int sizeInBytes() {
      return bytes;
    }

    @Override
    public long transferTo(WritableByteChannel channel, long position) throws IOException {
      return file.transferTo(at + position, bytes - position, channel);
    }

    @Override
    public ByteBuffer toByteBuffer() throws IOException {
      ByteBuffer copy = ByteBuffer.allocate(bytes);
      copyTo(copy, 0);
      return copy.flip();
    }

    @Override
    public void copyTo(ByteBuffer target, int from) throws IOException {
      ByteBuffer part = target.slice(target.position(), bytes);
      while (part.hasRemaining()) {
        if (file.read(part, at + part.position()) < 0) {
          throw new EOFException();
        }
      }
      target.position(target.position() + bytes);
    }

    @Override
    public RecordsSlice first(int bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void release() {
      slicesOut.decrementAndGet();
    }
  }
}
