package dev.ritsem.broker.replication.replica;

import akka.serialization.SerializerWithStringManifest;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.SealedSegment;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameFollower;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameLeader;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameOffline;
import dev.ritsem.broker.replication.replica.ReplicaEvent.Deleted;
import dev.ritsem.broker.replication.replica.ReplicaState.Follower;
import dev.ritsem.broker.replication.replica.ReplicaState.Leader;
import dev.ritsem.broker.replication.replica.ReplicaState.Offline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * The bytes of a replica's decisions in the journal, and of its state in snapshots. Each type is a
 * CBOR array of its fields in the order below; the manifest names type and version. A format that
 * was released is never changed: a new one gets the next version, and the old ones stay readable.
 *
 * <pre>
 *  became-leader-1    [leader epoch, partition epoch, [ISR member, …]]
 *  became-follower-1  [leader epoch, partition epoch, leader]
 *  became-offline-1   [leader epoch, partition epoch]
 *  deleted-1          []
 *  state-1            [partition epoch, log start offset, leader epoch, role, …]
 *                     role: 0 offline; 1 follower, leader; 2 leader, [ISR member, …]
 *  state-4            [as state-1 …, manifest]; for a manifest that requires records
 *  log-changed-3      [manifest, [removed base offset, …]]
 *  log-rebuilt-3      [manifest]
 *  manifest:          log start offset, local start offset, flushed offset, required end,
 *                     its leader epoch (unless that end is 0), replay from,
 *                     [epoch, first offset, …], [base offset, end offset, bytes, checksum, …],
 *                     [base offset of a damaged segment, …], copied from, generation
 * </pre>
 */
public final class ReplicaEventSerializer extends SerializerWithStringManifest {
  /** Part of the journal's format: never changes. */
  private static final int IDENTIFIER = 8301;

  private static final String LEADER = "became-leader-1";
  private static final String FOLLOWER = "became-follower-1";
  private static final String OFFLINE = "became-offline-1";
  private static final String DELETED = "deleted-1";
  private static final String STATE = "state-1";
  private static final String STATE_WITH_LOG = "state-4";
  private static final String LOG_CHANGED = "log-changed-3";
  private static final String LOG_REBUILT = "log-rebuilt-3";
  private static final int EPOCH_FIELDS = 2;
  private static final int SEGMENT_FIELDS = 4;

  private static final int ROLE_OFFLINE = 0;
  private static final int ROLE_FOLLOWER = 1;
  private static final int ROLE_LEADER = 2;

  private final CBORFactory cbor = new CBORFactory();

  /** The configuration with which an actor system uses this serializer. */
  public static Config config() {
    String name = "ritsem-replica";
    return ConfigFactory.parseMap(
        Map.of(
            "akka.actor.serializers." + name,
            ReplicaEventSerializer.class.getName(),
            binding(ReplicaEvent.class),
            name,
            binding(ReplicaState.class),
            name),
        "serializers of replication");
  }

  private static String binding(Class<?> type) {
    return "akka.actor.serialization-bindings." + ConfigUtil.quoteString(type.getName());
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object object) {
    if (object instanceof BecameLeader) {
      return LEADER;
    } else if (object instanceof BecameFollower) {
      return FOLLOWER;
    } else if (object instanceof BecameOffline) {
      return OFFLINE;
    } else if (object instanceof Deleted) {
      return DELETED;
    } else if (object instanceof ReplicaEvent.LogChanged) {
      return LOG_CHANGED;
    } else if (object instanceof ReplicaEvent.LogRebuilt) {
      return LOG_REBUILT;
    } else if (object instanceof ReplicaState state) {
      return requiresRecords(state) ? STATE_WITH_LOG : STATE;
    }
    throw new IllegalArgumentException("not a replica event or state: " + object.getClass());
  }

  @Override
  public byte[] toBinary(Object object) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator out = cbor.createGenerator(bytes)) {
      out.writeStartArray();
      write(object, out);
      out.writeEndArray();
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
    return bytes.toByteArray();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    try (JsonParser in = cbor.createParser(bytes)) {
      expect(in.nextToken(), JsonToken.START_ARRAY);
      Object object = read(manifest, in);
      expect(in.nextToken(), JsonToken.END_ARRAY);
      return object;
    } catch (IOException | IllegalArgumentException e) {
      NotSerializableException fault =
          new NotSerializableException(
              "cannot deserialize %d bytes as replica %s: %s".formatted(bytes.length, manifest, e));
      fault.initCause(e);
      throw fault;
    }
  }

  private static void write(Object object, JsonGenerator out) throws IOException {
    if (object instanceof BecameLeader event) {
      out.writeNumber(event.leaderEpoch().value());
      out.writeNumber(event.partitionEpoch());
      writeBrokers(event.isr(), out);
    } else if (object instanceof BecameFollower event) {
      out.writeNumber(event.leaderEpoch().value());
      out.writeNumber(event.partitionEpoch());
      out.writeNumber(event.leader().value());
    } else if (object instanceof BecameOffline event) {
      out.writeNumber(event.leaderEpoch().value());
      out.writeNumber(event.partitionEpoch());
    } else if (object instanceof ReplicaState state) {
      writeState(state, out);
      if (requiresRecords(state)) {
        writeManifest(state.log(), out);
      }
    } else if (object instanceof ReplicaEvent.LogRebuilt event) {
      writeManifest(event.manifest(), out);
    } else if (object instanceof ReplicaEvent.LogChanged event) {
      writeManifest(event.changes(), out);
      writeLongs(event.removedSegments().stream().mapToLong(Long::longValue), out);
    }
  }

  private static boolean requiresRecords(ReplicaState state) {
    return !state.log().equals(LogManifest.startingAt(state.logStartOffset()));
  }

  private static void writeManifest(LogManifest manifest, JsonGenerator out) throws IOException {
    out.writeNumber(manifest.logStartOffset());
    out.writeNumber(manifest.localStartOffset());
    out.writeNumber(manifest.flushedOffset());
    out.writeNumber(manifest.requiredEnd());
    if (manifest.requiredEnd() > 0) {
      out.writeNumber(manifest.requiredEpoch());
    }
    out.writeNumber(manifest.replayFrom());
    writeLongs(
        manifest.epochs().stream()
            .flatMapToLong(one -> LongStream.of(one.leaderEpoch(), one.offset())),
        out);
    writeLongs(
        manifest.segments().stream()
            .flatMapToLong(
                one ->
                    LongStream.of(
                        one.baseOffset(), one.endOffset(), one.sizeInBytes(), one.checksum())),
        out);
    writeLongs(manifest.damagedSegments().stream().mapToLong(Long::longValue), out);
    out.writeNumber(manifest.copiedFrom());
    out.writeNumber(manifest.generation());
  }

  private static LogManifest readManifest(JsonParser in) throws IOException {
    long logStartOffset = readLong(in);
    long localStartOffset = readLong(in);
    long flushedOffset = readLong(in);
    long requiredEnd = readLong(in);
    int requiredEpoch = requiredEnd > 0 ? (int) readLong(in) : 0;
    long replayFrom = readLong(in);
    return new LogManifest(
        logStartOffset,
        localStartOffset,
        flushedOffset,
        requiredEnd,
        requiredEpoch,
        readRows(in, EPOCH_FIELDS, row -> new OffsetAndEpoch(row[1], (int) row[0])),
        readRows(
            in, SEGMENT_FIELDS, row -> new SealedSegment(row[0], row[1], (int) row[2], row[3])),
        readRows(in, 1, row -> row[0]),
        replayFrom,
        /* copiedFrom= */ readLong(in),
        /* generation= */ readLong(in));
  }

  private static void writeLongs(LongStream values, JsonGenerator out) throws IOException {
    out.writeStartArray();
    for (long value : values.toArray()) {
      out.writeNumber(value);
    }
    out.writeEndArray();
  }

  /** Reads an array of numbers, of which each element has so many. */
  private static <T> List<T> readRows(JsonParser in, int fields, Function<long[], T> element)
      throws IOException {
    expect(in.nextToken(), JsonToken.START_ARRAY);
    List<T> rows = new ArrayList<>();
    while (in.nextToken() == JsonToken.VALUE_NUMBER_INT) {
      long[] row = new long[fields];
      row[0] = in.getLongValue();
      for (int i = 1; i < fields; i++) {
        row[i] = readLong(in);
      }
      rows.add(element.apply(row));
    }
    expect(in.currentToken(), JsonToken.END_ARRAY);
    return rows;
  }

  private static void writeState(ReplicaState state, JsonGenerator out) throws IOException {
    out.writeNumber(state.partitionEpoch());
    out.writeNumber(state.logStartOffset());
    out.writeNumber(state.leaderEpoch().value());
    if (state.role() instanceof Leader leader) {
      out.writeNumber(ROLE_LEADER);
      writeBrokers(leader.isr(), out);
    } else if (state.role() instanceof Follower follower) {
      out.writeNumber(ROLE_FOLLOWER);
      out.writeNumber(follower.leader().value());
    } else {
      out.writeNumber(ROLE_OFFLINE);
    }
  }

  private static Object read(String manifest, JsonParser in) throws IOException {
    return switch (manifest) {
      case LEADER -> new BecameLeader(readEpoch(in), readInt(in), readBrokers(in));
      case FOLLOWER -> new BecameFollower(readEpoch(in), readInt(in), new BrokerId(readInt(in)));
      case OFFLINE -> new BecameOffline(readEpoch(in), readInt(in));
      case DELETED -> new Deleted();
      case STATE -> readState(in);
      case STATE_WITH_LOG -> {
        ReplicaState state = readState(in);
        yield new ReplicaState(state.role(), state.partitionEpoch(), readManifest(in));
      }
      case LOG_REBUILT -> new ReplicaEvent.LogRebuilt(readManifest(in));
      case LOG_CHANGED ->
          new ReplicaEvent.LogChanged(readManifest(in), readRows(in, 1, row -> row[0]));
      default -> throw new NotSerializableException("unknown manifest " + manifest);
    };
  }

  private static ReplicaState readState(JsonParser in) throws IOException {
    int partitionEpoch = readInt(in);
    long logStartOffset = readLong(in);
    LeaderEpoch leaderEpoch = readEpoch(in);
    int role = readInt(in);
    return new ReplicaState(
        switch (role) {
          case ROLE_OFFLINE -> new Offline(leaderEpoch);
          case ROLE_FOLLOWER -> new Follower(leaderEpoch, new BrokerId(readInt(in)));
          case ROLE_LEADER -> new Leader(leaderEpoch, readBrokers(in));
          default -> throw new NotSerializableException("unknown role " + role);
        },
        partitionEpoch,
        logStartOffset);
  }

  private static void writeBrokers(List<BrokerId> brokers, JsonGenerator out) throws IOException {
    out.writeStartArray();
    for (BrokerId broker : brokers) {
      out.writeNumber(broker.value());
    }
    out.writeEndArray();
  }

  private static List<BrokerId> readBrokers(JsonParser in) throws IOException {
    expect(in.nextToken(), JsonToken.START_ARRAY);
    List<BrokerId> brokers = new ArrayList<>();
    while (in.nextToken() == JsonToken.VALUE_NUMBER_INT) {
      brokers.add(new BrokerId(in.getIntValue()));
    }
    expect(in.currentToken(), JsonToken.END_ARRAY);
    return brokers;
  }

  private static LeaderEpoch readEpoch(JsonParser in) throws IOException {
    return new LeaderEpoch(readInt(in));
  }

  private static int readInt(JsonParser in) throws IOException {
    expect(in.nextToken(), JsonToken.VALUE_NUMBER_INT);
    return in.getIntValue();
  }

  private static long readLong(JsonParser in) throws IOException {
    expect(in.nextToken(), JsonToken.VALUE_NUMBER_INT);
    return in.getLongValue();
  }

  private static void expect(JsonToken found, JsonToken expected) throws IOException {
    if (found != expected) {
      throw new IOException("found " + found + " instead of " + expected);
    }
  }
}
