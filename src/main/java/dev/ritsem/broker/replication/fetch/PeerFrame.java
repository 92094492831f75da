package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.RemoteStart;
import dev.ritsem.broker.log.digest.DigestScope;
import dev.ritsem.broker.log.digest.KeyHashRange;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordsSlice;
import java.nio.ByteBuffer;

/**
 * What goes over a connection between two brokers after its handshake. A frame is its length (i32,
 * without itself), its type (u8) and the fields of its type, big-endian:
 *
 * <pre>
 *  to the leader    1 fetch       fetch id i64 | topic id 16 bytes | partition i32 | leader epoch i32
 *                                | fetch offset i64 | last fetched epoch i32 | high watermark i64
 *                                | max bytes i32
 *                                | log start offset i64 | purpose u8
 *                                | then, optional: purge offset i64 | purge id i64
 *                                | or for a digest: occasion u8 | from i64 | to i64 | salt i64
 *                                | keys from i64 | keys to i64 | compacted before i64 | ignores keyless u8
 *                   2 forget     fetch id i64 | topic id 16 bytes | partition i32
 *                   3 memory     is short u8; while it is, and once when it ends
 *  to the follower 16 records    fetch id i64 | leader epoch i32 | high watermark i64
 *                                | log start offset i64 | log end offset i64 | next offset i64
 *                                | batches, at least one byte
 *                  17 progress   fetch id i64 | leader epoch i32 | high watermark i64
 *                                | log start offset i64 | log end offset i64
 *                  18 diverging  fetch id i64 | leader epoch i32 | epoch i32 | end offset i64
 *                  19 refused    fetch id i64 | leader epoch i32 | error i16
 *                  20 restart    fetch id i64 | leader epoch i32 | log start offset i64
 *                                | start offset i64 | state of the records before it
 *                  21 start      fetch id i64 | leader epoch i32 | high watermark i64
 *                                | log start offset i64
 *                  22 purged     fetch id i64 | leader epoch i32 | purge offset i64 | purge id i64
 *                  23 digest     fetch id i64 | leader epoch i32 | from i64 | to i64
 *                                | copied from i64 | keys end i64 | was compacted u8
 *                                | compacted before i64 | value i64
 *                  24 unverifiable
 *                                fetch id i64 | leader epoch i32
 *                  25 stream ended
 *                                fetch id i64 | leader epoch i32
 *  both ways       32 ping
 * </pre>
 *
 * <p>The follower increases the fetch id with each fetch of a connection. Responses and
 * confirmations repeat it, so that both sides recognise those of a fetch that was replaced. A
 * length that does not fit the type, an unknown type and a value out of its range are errors.
 */
public sealed interface PeerFrame {
  byte FETCH = 1;
  byte FORGET = 2;
  byte MEMORY = 3;
  byte RECORDS = 16;
  byte PROGRESS = 17;
  byte DIVERGING = 18;
  byte REFUSED = 19;

  /** Only for tiered topics. */
  byte RESTART = 20;

  byte START_MOVED = 21;
  byte PURGED = 22;
  byte DIGEST = 23;
  byte UNVERIFIABLE = 24;
  byte STREAM_ENDED = 25;
  byte PING = 32;

  int LENGTH_BYTES = 4;
  int FETCH_BYTES = 1 + 8 + 16 + 4 + 4 + 8 + 4 + 8 + 4 + 8 + 1;
  int COPY_FETCH_BYTES = FETCH_BYTES + 8 + 8;
  int DIGEST_FETCH_BYTES = FETCH_BYTES + 1 + 8 + 8 + 8 + 8 + 8 + 8 + 1;
  int DIGEST_BYTES = 1 + 8 + 4 + 8 + 8 + 8 + 8 + 1 + 8 + 8;
  int FORGET_BYTES = 1 + 8 + 16 + 4;
  int PROGRESS_BYTES = 1 + 8 + 4 + 8 + 8 + 8;
  int STREAM_ENDED_BYTES = 1 + 8 + 4;
  int START_MOVED_BYTES = 1 + 8 + 4 + 8 + 8;
  int DIVERGING_BYTES = 1 + 8 + 4 + 4 + 8;
  int UNVERIFIABLE_BYTES = 1 + 8 + 4;
  int PURGED_BYTES = 1 + 8 + 4 + 8 + 8;
  int REFUSED_BYTES = 1 + 8 + 4 + 2;
  int PING_BYTES = 1;
  int MEMORY_BYTES = 1 + 1;

  /** Without the batches. */
  int RECORDS_BYTES = PROGRESS_BYTES + 8;

  /** Without the state. */
  int RESTART_BYTES = 1 + 8 + 4 + 8 + 8;

  /** The longest frame that a follower sends. */
  int TO_LEADER_BYTES_MAX = DIGEST_FETCH_BYTES;

  /** The longest frame that a leader sends, without records. */
  int TO_FOLLOWER_BYTES_MAX = DIGEST_BYTES;

  /** A {@link FollowerFetchRequest} and its number. */
  record FetchFrame(long fetchId, FollowerFetchRequest fetch) implements PeerFrame {}

  /** The follower withdraws a fetch request. */
  record Forget(long fetchId, TopicId topicId, int partition) implements PeerFrame {}

  /** A leader's response to a fetch request; the partition is that of the request. */
  sealed interface Answer extends PeerFrame {
    long fetchId();

    FollowerFetchResponse toAnswer(TopicId topicId, int partition);
  }

  /** {@link FollowerFetchResponse.Records}, with or without a record. */
  record Records(
      long fetchId,
      int leaderEpoch,
      long highWatermark,
      long logStartOffset,
      long logEndOffset,
      RecordsSlice records,
      long nextOffset)
      implements Answer {
    @Override
    public FollowerFetchResponse toAnswer(TopicId topicId, int partition) {
      return new FollowerFetchResponse.Records(
          topicId,
          partition,
          leaderEpoch,
          highWatermark,
          logStartOffset,
          logEndOffset,
          records,
          nextOffset);
    }
  }

  /** {@link FollowerFetchResponse.StreamEnded}. */
  record StreamEnded(long fetchId, int leaderEpoch) implements Answer {
    @Override
    public FollowerFetchResponse toAnswer(TopicId topicId, int partition) {
      return new FollowerFetchResponse.StreamEnded(topicId, partition, leaderEpoch);
    }
  }

  /** {@link FollowerFetchResponse.StartMoved}. */
  record StartMoved(long fetchId, int leaderEpoch, long highWatermark, long logStartOffset)
      implements Answer {
    @Override
    public FollowerFetchResponse toAnswer(TopicId topicId, int partition) {
      return new FollowerFetchResponse.StartMoved(
          topicId, partition, leaderEpoch, highWatermark, logStartOffset);
    }
  }

  /** {@link FollowerFetchResponse.Diverging}. */
  record Diverging(long fetchId, int leaderEpoch, int epoch, long endOffset) implements Answer {
    @Override
    public FollowerFetchResponse toAnswer(TopicId topicId, int partition) {
      return new FollowerFetchResponse.Diverging(topicId, partition, leaderEpoch, epoch, endOffset);
    }
  }

  /** {@link FollowerFetchResponse.Unverifiable}. */
  record Unverifiable(long fetchId, int leaderEpoch) implements Answer {
    @Override
    public FollowerFetchResponse toAnswer(TopicId topicId, int partition) {
      return new FollowerFetchResponse.Unverifiable(topicId, partition, leaderEpoch);
    }
  }

  /** {@link FollowerFetchResponse.Purged}. */
  record Purged(long fetchId, int leaderEpoch, PurgeMark mark) implements Answer {
    @Override
    public FollowerFetchResponse toAnswer(TopicId topicId, int partition) {
      return new FollowerFetchResponse.Purged(topicId, partition, leaderEpoch, mark);
    }
  }

  /** {@link FollowerFetchResponse.Refused}. */
  record Refused(long fetchId, int leaderEpoch, ErrorCode error) implements Answer {
    @Override
    public FollowerFetchResponse toAnswer(TopicId topicId, int partition) {
      return new FollowerFetchResponse.Refused(topicId, partition, leaderEpoch, error);
    }
  }

  /** {@link FollowerFetchResponse.Restart}. */
  record Restart(long fetchId, int leaderEpoch, RemoteStart start) implements Answer {
    @Override
    public FollowerFetchResponse toAnswer(TopicId topicId, int partition) {
      return new FollowerFetchResponse.Restart(topicId, partition, leaderEpoch, start);
    }
  }

  /** {@link FollowerFetchResponse.Digest}. */
  record Digest(long fetchId, int leaderEpoch, LogDigest digest) implements Answer {
    @Override
    public FollowerFetchResponse toAnswer(TopicId topicId, int partition) {
      return new FollowerFetchResponse.Digest(topicId, partition, leaderEpoch, digest);
    }
  }

  /** While a follower is short of memory, its leader admits little new state for it. */
  record MemoryReport(boolean isShort) implements PeerFrame {}

  /** Proves that the sender lives. */
  record Ping() implements PeerFrame {
    static final Ping INSTANCE = new Ping();
  }

  /**
   * Reads a frame of a follower.
   *
   * @param frame without the length, from position to limit
   */
  static PeerFrame readAtLeader(ByteBuffer frame) {
    byte type = type(frame);
    return switch (type) {
      case FETCH ->
          readFetch(
              switch (frame.remaining() + 1) {
                case COPY_FETCH_BYTES, DIGEST_FETCH_BYTES -> frame;
                default -> exactly(frame, FETCH_BYTES);
              });
      case FORGET -> readForget(exactly(frame, FORGET_BYTES));
      case MEMORY -> new MemoryReport(exactly(frame, MEMORY_BYTES).get() != 0);
      case PING -> readPing(frame);
      default -> throw unknownType(type);
    };
  }

  /**
   * Reads a frame of a leader; records are views of its bytes.
   *
   * @param frame without the length, from position to limit
   */
  static PeerFrame readAtFollower(ByteBuffer frame) {
    byte type = type(frame);
    return switch (type) {
      case RECORDS -> readRecords(atLeast(frame, RECORDS_BYTES + 1));
      case PROGRESS -> readRecords(exactly(frame, PROGRESS_BYTES));
      case STREAM_ENDED -> readStreamEnded(exactly(frame, STREAM_ENDED_BYTES));
      case START_MOVED -> readStartMoved(exactly(frame, START_MOVED_BYTES));
      case DIVERGING -> readDiverging(exactly(frame, DIVERGING_BYTES));
      case UNVERIFIABLE -> readUnverifiable(exactly(frame, UNVERIFIABLE_BYTES));
      case PURGED -> readPurged(exactly(frame, PURGED_BYTES));
      case DIGEST -> readDigest(exactly(frame, DIGEST_BYTES));
      case REFUSED -> readRefused(exactly(frame, REFUSED_BYTES));
      case RESTART -> readRestart(atLeast(frame, RESTART_BYTES + 1));
      case PING -> readPing(frame);
      default -> throw unknownType(type);
    };
  }

  private static PeerFrame readFetch(ByteBuffer frame) {
    boolean isCopy = frame.remaining() + 1 == COPY_FETCH_BYTES;
    long fetchId = frame.getLong();
    TopicId topicId = new TopicId(frame.getLong(), frame.getLong());
    try {
      return new FetchFrame(
          fetchId,
          new FollowerFetchRequest(
              topicId,
              frame.getInt(),
              frame.getInt(),
              frame.getLong(),
              frame.getInt(),
              frame.getLong(),
              frame.getInt(),
              frame.getLong(),
              purpose(frame.get()),
              isCopy ? readPurgeMark(frame) : PurgeMark.NONE,
              frame.hasRemaining() ? readDigestRequest(frame) : null));
    } catch (IllegalArgumentException e) {
      throw new PeerProtocolException("invalid fetch: " + e.getMessage());
    }
  }

  private static FollowerFetchRequest.Purpose purpose(byte code) {
    return switch (code) {
      case 0 -> FollowerFetchRequest.Purpose.REPLICATE;
      case 1 -> FollowerFetchRequest.Purpose.REFETCH;
      case 2 -> FollowerFetchRequest.Purpose.REPAIR;
      case 3 -> FollowerFetchRequest.Purpose.DIGEST;
      case 4 -> FollowerFetchRequest.Purpose.CONFIRM;
      default -> throw new IllegalArgumentException("unknown fetch purpose " + code);
    };
  }

  private static DigestRequest readDigestRequest(ByteBuffer frame) {
    byte code = frame.get();
    DigestRequest.Occasion occasion =
        switch (code) {
          case 0 -> DigestRequest.Occasion.REJOIN;
          case 1 -> DigestRequest.Occasion.VERIFICATION;
          case 2 -> DigestRequest.Occasion.SCRUB;
          default -> throw new PeerProtocolException("unknown occasion for a digest " + code);
        };
    return new DigestRequest(
        occasion,
        new DigestScope(
            readOffsets(frame),
            new KeyHashRange(frame.getLong(), frame.getLong(), frame.getLong()),
            frame.getLong(),
            frame.get() != 0));
  }

  private static PeerFrame readDigest(ByteBuffer frame) {
    return new Digest(
        frame.getLong(),
        notNegative("leader epoch", frame.getInt()),
        new LogDigest(
            readOffsets(frame),
            frame.getLong(),
            frame.getLong(),
            frame.get() != 0,
            frame.getLong(),
            frame.getLong()));
  }

  private static OffsetRange readOffsets(ByteBuffer frame) {
    long from = notNegative("first offset", frame.getLong());
    long to = notNegative("end offset", frame.getLong());
    return new OffsetRange(from, from + notNegative("number of offsets", to - from));
  }

  private static PeerFrame readForget(ByteBuffer frame) {
    return new Forget(
        frame.getLong(), new TopicId(frame.getLong(), frame.getLong()), frame.getInt());
  }

  private static Records readRecords(ByteBuffer frame) {
    long fetchId = frame.getLong();
    int leaderEpoch = notNegative("leader epoch", frame.getInt());
    long highWatermark = notNegative("high watermark", frame.getLong());
    long logStartOffset = notNegative("log start offset", frame.getLong());
    long logEndOffset = notNegative("log end offset", frame.getLong());
    long nextOffset = frame.hasRemaining() ? frame.getLong() : FollowerFetchRequest.NO_OFFSET;
    RecordsSlice records =
        frame.hasRemaining() ? new MemoryRecordsSlice(frame) : RecordsSlice.EMPTY;
    return new Records(
        fetchId, leaderEpoch, highWatermark, logStartOffset, logEndOffset, records, nextOffset);
  }

  private static PeerFrame readStreamEnded(ByteBuffer frame) {
    return new StreamEnded(frame.getLong(), notNegative("leader epoch", frame.getInt()));
  }

  private static PeerFrame readStartMoved(ByteBuffer frame) {
    return new StartMoved(
        frame.getLong(),
        notNegative("leader epoch", frame.getInt()),
        notNegative("high watermark", frame.getLong()),
        notNegative("log start offset", frame.getLong()));
  }

  private static PeerFrame readDiverging(ByteBuffer frame) {
    return new Diverging(
        frame.getLong(),
        notNegative("leader epoch", frame.getInt()),
        atLeastNone("epoch", frame.getInt()),
        notNegative("end offset", frame.getLong()));
  }

  private static PeerFrame readUnverifiable(ByteBuffer frame) {
    return new Unverifiable(frame.getLong(), notNegative("leader epoch", frame.getInt()));
  }

  private static PeerFrame readPurged(ByteBuffer frame) {
    return new Purged(
        frame.getLong(), notNegative("leader epoch", frame.getInt()), readPurgeMark(frame));
  }

  private static PurgeMark readPurgeMark(ByteBuffer frame) {
    return new PurgeMark(notNegative("purge offset", frame.getLong()), frame.getLong());
  }

  private static PeerFrame readRefused(ByteBuffer frame) {
    return new Refused(
        frame.getLong(),
        atLeastNone("leader epoch", frame.getInt()),
        ErrorCode.of(frame.getShort()));
  }

  /** The state is copied, because the frame's memory is used again before a truncation ends. */
  private static PeerFrame readRestart(ByteBuffer frame) {
    long fetchId = frame.getLong();
    int leaderEpoch = notNegative("leader epoch", frame.getInt());
    long logStartOffset = notNegative("log start offset", frame.getLong());
    long startOffset = notNegative("start offset", frame.getLong());
    ByteBuffer state = ByteBuffer.allocate(frame.remaining()).put(frame).flip();
    return new Restart(fetchId, leaderEpoch, new RemoteStart(logStartOffset, startOffset, state));
  }

  private static PeerFrame readPing(ByteBuffer frame) {
    var _ = exactly(frame, PING_BYTES);
    return Ping.INSTANCE;
  }

  /** The size of a fetch without its length. */
  static int bytesOf(FollowerFetchRequest fetch) {
    if (!fetch.purgeMark().equals(PurgeMark.NONE)) {
      return COPY_FETCH_BYTES;
    }
    return fetch.digest() == null ? FETCH_BYTES : DIGEST_FETCH_BYTES;
  }

  /** Writes a fetch with its length, {@link #bytesOf} + {@link #LENGTH_BYTES} bytes. */
  static void writeFetch(ByteBuffer to, long fetchId, FollowerFetchRequest fetch) {
    writeTopic(to.putInt(bytesOf(fetch)).put(FETCH).putLong(fetchId), fetch.topicId())
        .putInt(fetch.partition())
        .putInt(fetch.leaderEpoch())
        .putLong(fetch.fetchOffset())
        .putInt(fetch.lastFetchedEpoch())
        .putLong(fetch.seenHighWatermark())
        .putInt(fetch.maxBytes())
        .putLong(fetch.logStartOffset())
        .put(
            switch (fetch.purpose()) {
              case REPLICATE -> (byte) 0;
              case REFETCH -> (byte) 1;
              case REPAIR -> (byte) 2;
              case DIGEST -> (byte) 3;
              case CONFIRM -> (byte) 4;
            });
    DigestRequest digest = fetch.digest();
    if (digest != null) {
      to.put(
          switch (digest.occasion()) {
            case REJOIN -> (byte) 0;
            case VERIFICATION -> (byte) 1;
            case SCRUB -> (byte) 2;
          });
      DigestScope scope = digest.scope();
      writeOffsets(to, scope.offsets())
          .putLong(scope.keys().salt())
          .putLong(scope.keys().from())
          .putLong(scope.keys().to())
          .putLong(scope.compactedBefore())
          .put((byte) (scope.ignoresKeyless() ? 1 : 0));
    }
    if (bytesOf(fetch) == COPY_FETCH_BYTES) {
      writePurgeMark(to, fetch.purgeMark());
    }
  }

  private static void writePurgeMark(ByteBuffer to, PurgeMark mark) {
    to.putLong(mark.offset()).putLong(mark.id());
  }

  static void writeForget(ByteBuffer to, long fetchId, TopicId topicId, int partition) {
    writeTopic(to.putInt(FORGET_BYTES).put(FORGET).putLong(fetchId), topicId).putInt(partition);
  }

  static void writePing(ByteBuffer to) {
    to.putInt(PING_BYTES).put(PING);
  }

  static void writeMemory(ByteBuffer to, boolean isShort) {
    to.putInt(MEMORY_BYTES).put(MEMORY).put((byte) (isShort ? 1 : 0));
  }

  /** Writes an answer with its length, but without its payload, which follows. */
  static void writeAnswer(ByteBuffer to, long fetchId, FollowerFetchResponse answer) {
    switch (answer) {
      case FollowerFetchResponse.Records records -> writeRecords(to, fetchId, records);
      case FollowerFetchResponse.StreamEnded _ ->
          to.putInt(STREAM_ENDED_BYTES)
              .put(STREAM_ENDED)
              .putLong(fetchId)
              .putInt(answer.leaderEpoch());
      case FollowerFetchResponse.StartMoved moved ->
          to.putInt(START_MOVED_BYTES)
              .put(START_MOVED)
              .putLong(fetchId)
              .putInt(moved.leaderEpoch())
              .putLong(moved.highWatermark())
              .putLong(moved.logStartOffset());
      case FollowerFetchResponse.Restart restart ->
          to.putInt(Math.addExact(RESTART_BYTES, restart.start().state().remaining()))
              .put(RESTART)
              .putLong(fetchId)
              .putInt(restart.leaderEpoch())
              .putLong(restart.start().logStartOffset())
              .putLong(restart.start().startOffset());
      case FollowerFetchResponse.Diverging diverging ->
          to.putInt(DIVERGING_BYTES)
              .put(DIVERGING)
              .putLong(fetchId)
              .putInt(diverging.leaderEpoch())
              .putInt(diverging.epoch())
              .putLong(diverging.endOffset());
      case FollowerFetchResponse.Unverifiable _ ->
          to.putInt(UNVERIFIABLE_BYTES)
              .put(UNVERIFIABLE)
              .putLong(fetchId)
              .putInt(answer.leaderEpoch());
      case FollowerFetchResponse.Purged purged -> {
        to.putInt(PURGED_BYTES).put(PURGED).putLong(fetchId).putInt(purged.leaderEpoch());
        writePurgeMark(to, purged.mark());
      }
      case FollowerFetchResponse.Digest found -> {
        to.putInt(DIGEST_BYTES).put(DIGEST).putLong(fetchId).putInt(found.leaderEpoch());
        writeOffsets(to, found.digest().offsets())
            .putLong(found.digest().copiedFrom())
            .putLong(found.digest().keysEnd())
            .put((byte) (found.digest().wasCompacted() ? 1 : 0))
            .putLong(found.digest().compactedBefore())
            .putLong(found.digest().value());
      }
      case FollowerFetchResponse.Refused refused ->
          to.putInt(REFUSED_BYTES)
              .put(REFUSED)
              .putLong(fetchId)
              .putInt(refused.leaderEpoch())
              .putShort(refused.error().code());
    }
  }

  private static void writeRecords(
      ByteBuffer to, long fetchId, FollowerFetchResponse.Records records) {
    if (records.isEmpty()) {
      to.putInt(PROGRESS_BYTES).put(PROGRESS);
    } else {
      to.putInt(Math.addExact(RECORDS_BYTES, records.records().sizeInBytes())).put(RECORDS);
    }
    to.putLong(fetchId)
        .putInt(records.leaderEpoch())
        .putLong(records.highWatermark())
        .putLong(records.logStartOffset())
        .putLong(records.logEndOffset());
    if (!records.isEmpty()) {
      to.putLong(records.nextOffset());
    }
  }

  private static ByteBuffer writeOffsets(ByteBuffer to, OffsetRange offsets) {
    return to.putLong(offsets.from()).putLong(offsets.to());
  }

  private static ByteBuffer writeTopic(ByteBuffer to, TopicId topicId) {
    return to.putLong(topicId.mostSignificantBits()).putLong(topicId.leastSignificantBits());
  }

  private static byte type(ByteBuffer frame) {
    if (!frame.hasRemaining()) {
      throw new PeerProtocolException("empty frame");
    }
    return frame.get();
  }

  /** Checks the length of a frame whose type has been read. */
  private static ByteBuffer exactly(ByteBuffer frame, int bytes) {
    if (frame.remaining() + 1 != bytes) {
      throw wrongLength(frame);
    }
    return frame;
  }

  private static ByteBuffer atLeast(ByteBuffer frame, int bytes) {
    if (frame.remaining() + 1 < bytes) {
      throw wrongLength(frame);
    }
    return frame;
  }

  private static PeerProtocolException wrongLength(ByteBuffer frame) {
    return new PeerProtocolException(
        "a frame of type %s has an invalid size of %s bytes"
            .formatted(frame.get(frame.position() - 1), frame.remaining() + 1));
  }

  private static PeerProtocolException unknownType(byte type) {
    return new PeerProtocolException("unknown frame type " + type);
  }

  private static int atLeastNone(String name, int value) {
    if (value < FollowerFetchRequest.NO_EPOCH) {
      throw new PeerProtocolException(name + " has the invalid value " + value);
    }
    return value;
  }

  private static int notNegative(String name, int value) {
    if (value < 0) {
      throw new PeerProtocolException(name + " " + value + " is negative");
    }
    return value;
  }

  private static long notNegative(String name, long value) {
    if (value < 0) {
      throw new PeerProtocolException(name + " " + value + " is negative");
    }
    return value;
  }
}
