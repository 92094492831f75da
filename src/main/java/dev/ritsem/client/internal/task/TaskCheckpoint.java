package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.state.TaskBatch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * The last changelog record of each transaction, which describes the state after it.
 *
 * @param checksum of all entries of the state
 * @param partitions the number of tasks, which decides where each key belongs
 * @param caughtUpMs see {@link TaskBatch#caughtUpMs}
 * @param offsets the next offset to process in each input
 */
record TaskCheckpoint(
    long checksum, int partitions, long caughtUpMs, Map<TopicIdPartition, Long> offsets) {
  /** The version of all formats in the changelog. */
  private static final int VERSION = 1;

  static TaskCheckpoint read(byte[] stored) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored))) {
      int version = in.readByte();
      if (version != VERSION) {
        throw new IllegalStateException(
            "The changelog has the format version %s, but this client reads version %s. Upgrade the client."
                .formatted(version, VERSION));
      }
      Map<TopicIdPartition, Long> offsets = new HashMap<>();
      for (int left = in.readInt(); left > 0; left--) {
        offsets.put(
            new TopicIdPartition(
                new Uuid(in.readLong(), in.readLong()), in.readInt(), in.readUTF()),
            in.readLong());
      }
      return new TaskCheckpoint(in.readLong(), in.readInt(), in.readLong(), offsets);
    } catch (IOException e) {
      throw new UncheckedIOException("The checkpoint in the changelog is malformed", e);
    }
  }

  byte[] toBytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      out.writeInt(offsets.size());
      for (var offset : offsets.entrySet()) {
        TopicIdPartition input = offset.getKey();
        out.writeLong(input.topicId().getMostSignificantBits());
        out.writeLong(input.topicId().getLeastSignificantBits());
        out.writeInt(input.partition());
        out.writeUTF(input.topic());
        out.writeLong(offset.getValue());
      }
      out.writeLong(checksum);
      out.writeInt(partitions);
      out.writeLong(caughtUpMs);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
