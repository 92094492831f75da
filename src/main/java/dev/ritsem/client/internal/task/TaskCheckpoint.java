package dev.ritsem.client.internal.task;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/**
 * The last changelog record of each transaction, which describes the state after it.
 *
 * @param checksum of all entries of the state
 * @param time see {@link EventTime#save}
 * @param offsets the next offset to process in each input
 */
record TaskCheckpoint(
    long checksum, Map<String, ByteBuffer> time, Map<TopicIdPartition, Long> offsets) {
  static final TaskCheckpoint NONE = new TaskCheckpoint(0, Map.of(), Map.of());

  /** The version of all formats in the changelog. */
  private static final int VERSION = 2;

  static TaskCheckpoint read(byte[] stored) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored))) {
      int version = in.readByte();
      if (version != VERSION) {
        throw new IllegalStateException(
            "The changelog has the format version %s, but this client reads version %s. Use a matching client, or reset the application."
                .formatted(version, VERSION));
      }
      Map<TopicIdPartition, Long> offsets = new HashMap<>();
      for (int left = in.readInt(); left > 0; left--) {
        offsets.put(
            new TopicIdPartition(
                new Uuid(in.readLong(), in.readLong()), in.readInt(), in.readUTF()),
            in.readLong());
      }
      Map<String, ByteBuffer> time = new HashMap<>();
      for (int left = in.readInt(); left > 0; left--) {
        time.put(in.readUTF(), ByteBuffer.wrap(in.readNBytes(in.readInt())));
      }
      return new TaskCheckpoint(in.readLong(), time, offsets);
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
      out.writeInt(time.size());
      for (var input : time.entrySet()) {
        out.writeUTF(input.getKey());
        out.writeInt(input.getValue().remaining());
        out.write(Utils.toArray(input.getValue()));
      }
      out.writeLong(checksum);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
