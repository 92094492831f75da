package dev.ritsem.simulation.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.broker.coordinator.group.record.Bytes;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The subscription of a consumer with the classic protocol: version 2 of Kafka's embedded
 * subscription format, and version 0 of its assignment, for one topic.
 *
 * @param owned the partitions that the member owns when it joins
 * @param generation in which it got them; -1 if never
 */
record ClassicSubscription(SortedSet<Integer> owned, int generation) {
  private static final int BYTES_MAX = 1_024;
  private static final int NO_USER_DATA = -1;

  Bytes encoded() {
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX).putShort((short) 2).putInt(1);
    text(out).putInt(NO_USER_DATA);
    partitions(out, owned);
    out.putInt(generation).flip();
    return Bytes.copyOf(out);
  }

  static ClassicSubscription of(Bytes bytes) {
    ByteBuffer in = bytes.asBuffer();
    in.getShort();
    for (int topics = in.getInt(); topics > 0; topics--) {
      skipText(in);
    }
    in.getInt();
    SortedSet<Integer> owned = partitions(in);
    return new ClassicSubscription(owned, in.getInt());
  }

  static Bytes assignment(Collection<Integer> partitions) {
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX).putShort((short) 0);
    partitions(out, partitions);
    out.putInt(NO_USER_DATA).flip();
    return Bytes.copyOf(out);
  }

  static SortedSet<Integer> assigned(Bytes bytes) {
    if (bytes.length() == 0) {
      return new TreeSet<>();
    }
    ByteBuffer in = bytes.asBuffer();
    in.getShort();
    return partitions(in);
  }

  private static void partitions(ByteBuffer out, Collection<Integer> partitions) {
    out.putInt(partitions.isEmpty() ? 0 : 1);
    if (!partitions.isEmpty()) {
      text(out).putInt(partitions.size());
      partitions.forEach(out::putInt);
    }
  }

  private static SortedSet<Integer> partitions(ByteBuffer in) {
    SortedSet<Integer> all = new TreeSet<>();
    for (int topics = in.getInt(); topics > 0; topics--) {
      skipText(in);
      for (int left = in.getInt(); left > 0; left--) {
        all.add(in.getInt());
      }
    }
    return all;
  }

  private static ByteBuffer text(ByteBuffer out) {
    byte[] topic = GroupScenario.TOPIC.getBytes(UTF_8);
    return out.putShort((short) topic.length).put(topic);
  }

  private static void skipText(ByteBuffer in) {
    int length = in.getShort();
    in.position(in.position() + length);
  }
}
