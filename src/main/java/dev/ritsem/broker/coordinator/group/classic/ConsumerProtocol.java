package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.wire.record.FieldWriter;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The format of subscriptions and assignments of the protocol type "consumer". The coordinator
 * passes them on between members and reads only topics and partitions. It writes assignments only
 * for classic members in a group of the consumer protocol. Supports versions 0 to 3 (KIP-429,
 * KIP-792, KIP-881) and reads later ones as version 3, as the protocol requires.
 *
 * <p>The classes that kafka-clients generates for it are not used here: a malicious member could
 * block the coordinator, because their keyed collections need cubic time for equal keys.
 *
 * <pre>
 * subscription: version int16, topics [string], user data bytes,
 *               from 1: owned [topic string, partitions [int32]], from 2: generation int32,
 *               from 3: rack id string or null
 * assignment:   version int16, [topic string, partitions [int32]], user data bytes
 * </pre>
 */
public final class ConsumerProtocol {
  /** The protocol type of consumers. */
  public static final String TYPE = "consumer";

  /** The generation of a member that has not joined yet. */
  public static final int NO_GENERATION = -1;

  /** The most in one subscription or assignment. More count as malformed. */
  public static final int PARTITIONS_MAX = 100_000;

  private static final int FIRST_WITH_OWNED = 1;
  private static final int FIRST_WITH_GENERATION = 2;
  private static final int FIRST_WITH_RACK = 3;
  private static final int NEWEST = 3;
  private static final int NO_USER_DATA = -1;

  /** A string in a set, without its characters. */
  private static final int TOPIC_BYTES = 90;

  private ConsumerProtocol() {}

  /**
   * The parts of a member's subscription that the coordinator reads.
   *
   * @param owned partitions that the member keeps during the rebalance (cooperative); empty if it
   *     has revoked all (eager)
   * @param hasGeneration whether it says in which generation the member received them
   * @param generation that generation; {@link #NO_GENERATION} if it has none
   * @param rackId null if it has none
   */
  public record Subscription(
      int version,
      Set<String> topics,
      EncodedPartitions owned,
      boolean hasGeneration,
      int generation,
      @Nullable String rackId) {}

  /**
   * The topics of all subscriptions, without impossible names; null if one of them cannot be read.
   */
  static @Nullable Set<String> topics(List<Bytes> subscriptions) {
    Set<String> topics = new HashSet<>();
    for (Bytes subscription : subscriptions) {
      Optional<Subscription> read = subscription(subscription);
      if (read.isEmpty()) {
        return null;
      }
      read.get().topics().stream().filter(ConsumerProtocol::mayBeTopic).forEach(topics::add);
    }
    return topics;
  }

  private static boolean mayBeTopic(String name) {
    return name.length() <= TopicNames.LENGTH_MAX
        && name.chars().allMatch(character -> character <= Byte.MAX_VALUE);
  }

  /** The most that a subscription adds to {@link #topics} in the heap, without reading it. */
  static long topicBytes(Bytes bytes) {
    long count = topicCount(bytes);
    return count * TOPIC_BYTES + Math.min(bytes.length(), count * TopicNames.LENGTH_MAX);
  }

  /** The most that the texts of a subscription take in the heap, with impossible names. */
  public static long textBytes(Bytes bytes) {
    return (long) topicCount(bytes) * TOPIC_BYTES + (long) Character.BYTES * bytes.length();
  }

  /** How many topics the bytes name if they are a subscription, without reading them. */
  private static int topicCount(Bytes bytes) {
    ByteBuffer in = bytes.asBuffer();
    int count =
        in.remaining() < Short.BYTES + Integer.BYTES ? 0 : in.getInt(in.position() + Short.BYTES);
    return count < 0 || count > in.remaining() / Short.BYTES ? 0 : count;
  }

  /** Reads a subscription; empty if the bytes are malformed. */
  public static Optional<Subscription> subscription(Bytes bytes) {
    ByteBuffer in = bytes.asBuffer();
    try {
      int version = version(in);
      Set<String> topics = new HashSet<>();
      for (int left = count(in); left > 0; left--) {
        topics.add(text(in));
      }
      skipBytes(in);
      EncodedPartitions owned =
          version >= FIRST_WITH_OWNED ? EncodedPartitions.read(in) : EncodedPartitions.NONE;
      boolean hasGeneration = version >= FIRST_WITH_GENERATION;
      int generation = hasGeneration ? in.getInt() : NO_GENERATION;
      String rackId = version >= FIRST_WITH_RACK ? nullableText(in) : null;
      return Optional.of(
          new Subscription(version, topics, owned, hasGeneration, generation, rackId));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * Reads the partitions of an assignment; empty if the bytes are malformed. No bytes mean no
   * partitions.
   */
  public static Optional<EncodedPartitions> assignment(Bytes bytes) {
    if (bytes.length() == 0) {
      return Optional.of(EncodedPartitions.NONE);
    }
    ByteBuffer in = bytes.asBuffer();
    try {
      version(in);
      return Optional.of(EncodedPartitions.read(in));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * Whether an assignment has user data, which only custom assignors send. False if it is
   * malformed.
   */
  public static boolean hasUserData(Bytes assignment) {
    ByteBuffer in = assignment.asBuffer();
    try {
      version(in);
      EncodedPartitions.read(in);
      return in.getInt() > 0;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return false;
    }
  }

  /** Writes an assignment in the version of the member's subscription. */
  public static Bytes writeAssignment(int version, Collection<TopicPartition> partitions) {
    SortedMap<String, SortedSet<Integer>> topics = new TreeMap<>();
    for (TopicPartition partition : partitions) {
      topics
          .computeIfAbsent(partition.topic(), topic -> new TreeSet<>())
          .add(partition.partition());
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeShort(Math.min(version, NEWEST));
      out.writeInt(topics.size());
      for (Map.Entry<String, SortedSet<Integer>> topic : topics.entrySet()) {
        byte[] name = topic.getKey().getBytes(StandardCharsets.UTF_8);
        out.writeShort(name.length);
        out.write(name);
        out.writeInt(topic.getValue().size());
        for (int partition : topic.getValue()) {
          out.writeInt(partition);
        }
      }
      out.writeInt(NO_USER_DATA);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  private static int version(ByteBuffer in) {
    int version = in.getShort();
    if (version < 0) {
      throw new IllegalArgumentException("invalid version " + version);
    }
    return version;
  }

  /** Reads the length of an array. Each element has at least one byte. */
  static int count(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining()) {
      throw new IllegalArgumentException("invalid count " + count);
    }
    return count;
  }

  private static String text(ByteBuffer in) {
    String text = nullableText(in);
    if (text == null) {
      throw new IllegalArgumentException("a name is null");
    }
    return text;
  }

  private static @Nullable String nullableText(ByteBuffer in) {
    int length = in.getShort();
    if (length < 0) {
      return null;
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (!FieldWriter.fits(text)) {
      throw new IllegalArgumentException("a name has too many bytes that are not valid UTF-8");
    }
    return text;
  }

  private static void skipBytes(ByteBuffer in) {
    int length = in.getInt();
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    in.position(in.position() + Math.max(0, length));
  }
}
