package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.wire.record.RecordsSlice;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A model of a leader's partition: each offset is a word of 8 bytes that has its partition and
 * offset, so that every received byte can be checked.
 */
final class ModelPartition implements FollowerFetchTarget {
  static final int WORD = Long.BYTES;

  final TopicId topicId;
  String topic = "events";
  int leaderEpoch = 5;
  long logEnd;
  long followerEnd;
  long logStart;
  int answers;
  int linksLost;
  int slicesOut;
  long sentBytes;
  int extraBytes;

  /** The words of a batch, which is never divided. */
  int batchWords = 1;

  /** How many words before the log end are streamed; -1 for no streams. */
  int recentWords = -1;

  private final Set<Waiting> waiting = new LinkedHashSet<>();

  ModelPartition(long number) {
    this.topicId = new TopicId(7, number);
  }

  static long word(TopicId topicId, long offset) {
    return topicId.leastSignificantBits() << 48 | offset;
  }

  @Override
  public int extraBytes() {
    return extraBytes;
  }

  void append(int words) {
    logEnd += words;
    look();
  }

  void advanceLogStart(long offset) {
    logStart = offset;
    look();
  }

  void newLeadership() {
    leaderEpoch++;
    look();
  }

  long highWatermark() {
    return Math.min(logEnd, followerEnd);
  }

  int waiters() {
    return waiting.size();
  }

  @Override
  public String topic() {
    return topic;
  }

  @Override
  public FollowerFetchResponse answer(
      FollowerId follower, FollowerFetchRequest fetch, int maxBytes) {
    return read(fetch, fetch.fetchOffset(), maxBytes);
  }

  @Override
  public FollowerFetchResponse continueStream(
      FollowerId follower, FollowerFetchRequest fetch, long offset, int maxBytes) {
    return isRecent(offset)
        ? read(fetch, offset, maxBytes)
        : new FollowerFetchResponse.StreamEnded(topicId, 0, leaderEpoch);
  }

  private boolean isRecent(long offset) {
    return logEnd - offset <= recentWords;
  }

  private FollowerFetchResponse read(FollowerFetchRequest fetch, long offset, int maxBytes) {
    answers++;
    if (fetch.leaderEpoch() != leaderEpoch) {
      return new FollowerFetchResponse.Refused(
          topicId,
          0,
          leaderEpoch,
          fetch.leaderEpoch() < leaderEpoch
              ? ErrorCode.FENCED_LEADER_EPOCH
              : ErrorCode.UNKNOWN_LEADER_EPOCH);
    }
    if (fetch.fetchOffset() > logEnd) {
      return new FollowerFetchResponse.Diverging(topicId, 0, leaderEpoch, -1, logEnd);
    }
    followerEnd = Math.max(followerEnd, fetch.fetchOffset());
    long words = Math.min(maxBytes / WORD, logEnd - offset);
    if (words < batchWords && maxBytes > 0) {
      words = Math.min(batchWords, logEnd - offset);
    }
    look();
    return new FollowerFetchResponse.Records(
        topicId,
        0,
        leaderEpoch,
        highWatermark(),
        logStart,
        highWatermark(),
        words == 0 ? RecordsSlice.EMPTY : new Words(offset, (int) words),
        words > 0 && isRecent(offset + words) ? offset + words : FollowerFetchRequest.NO_OFFSET);
  }

  @Override
  public void sent(int bytes) {
    sentBytes += bytes;
  }

  @Override
  public @Nullable Waiter awaitLeadership(FollowerFetchRequest fetch, Runnable listener) {
    return leaderEpoch < fetch.leaderEpoch()
        ? await(() -> leaderEpoch >= fetch.leaderEpoch(), listener)
        : null;
  }

  @Override
  public Waiter awaitAppend(FollowerFetchRequest fetch, Runnable listener) {
    return await(
        () -> logEnd > fetch.fetchOffset() || leaderEpoch != fetch.leaderEpoch(), listener);
  }

  @Override
  public Waiter awaitProgress(long seenHighWatermark, long seenLogStart, Runnable listener) {
    return await(() -> highWatermark() != seenHighWatermark || logStart != seenLogStart, listener);
  }

  @Override
  public void linkLost(FollowerId follower) {
    linksLost++;
  }

  private Waiter await(BooleanSupplier news, Runnable listener) {
    Waiting waiter = new Waiting(news, listener);
    waiting.add(waiter);
    waiter.look();
    return () -> waiting.remove(waiter);
  }

  private void look() {
    List.copyOf(waiting).forEach(Waiting::look);
  }

  private final class Waiting {
    private final BooleanSupplier news;
    private final Runnable listener;

    Waiting(BooleanSupplier news, Runnable listener) {
      this.news = news;
      this.listener = listener;
    }

    void look() {
      if (news.getAsBoolean() && waiting.remove(this)) {
        listener.run();
      }
    }
  }

  private final class Words implements RecordsSlice {
    private final long first;
    private final int count;
    private boolean released;

    Words(long first, int count) {
      this.first = first;
      this.count = count;
      slicesOut++;
    }

    @Override
    public boolean isInMemory() {
      return false;
    }

    @Override
    public int sizeInBytes() {
      return count * WORD;
    }

    @Override
    public long transferTo(WritableByteChannel channel, long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public ByteBuffer toByteBuffer() {
      ByteBuffer bytes = ByteBuffer.allocate(sizeInBytes());
      copyTo(bytes, 0);
      return bytes.flip();
    }

    @Override
    public void copyTo(ByteBuffer target, int from) {
      for (int i = 0; i < count; i++) {
        target.putLong(word(topicId, first + i));
      }
    }

    @Override
    public RecordsSlice first(int bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void release() {
      if (released) {
        throw new AssertionError("a slice was released twice");
      }
      released = true;
      slicesOut--;
    }
  }
}
