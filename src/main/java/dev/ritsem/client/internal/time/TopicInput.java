package dev.ritsem.client.internal.time;

import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.List;

/** One task's partition of a topic, as channels. */
sealed interface TopicInput permits SourceInput, RepartitionInput {
  List<Channel> channels();

  /** Returns false for a record without a usable time, which leaves a quiet input quiet. */
  boolean add(LogRecord record, long nowMs);

  /** The topic is read anew, at offsets that have nothing to do with the earlier ones. */
  void restart();

  /** What a successor needs, besides the offset of the first record that is held. */
  byte[] save();

  void restore(ByteBuffer saved);

  default long bytes() {
    long bytes = 0;
    for (Channel channel : channels()) {
      bytes += channel.bytes();
    }
    return bytes;
  }

  default int size() {
    int size = 0;
    for (Channel channel : channels()) {
      size += channel.held().size();
    }
    return size;
  }
}
