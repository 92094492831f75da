package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The writer's in-memory end of the log: all uncommitted entries, and recent committed ones for
 * voters that are slightly behind.
 */
final class WriterLog {
  private final QuorumLimits limits;
  private final List<QuorumEntry> entries = new ArrayList<>();

  /** Index of the first entry, and the epoch of the one before it. */
  private long firstIndex;

  private int previousEpoch;
  private long bytes;

  /**
   * @param previousIndex of the entry after which this end of the log begins
   * @param previousEpoch of that entry
   */
  WriterLog(QuorumLimits limits, long previousIndex, int previousEpoch) {
    this.limits = limits;
    this.firstIndex = previousIndex + 1;
    this.previousEpoch = previousEpoch;
  }

  long firstIndex() {
    return firstIndex;
  }

  long lastIndex() {
    return firstIndex + entries.size() - 1;
  }

  /** Bytes of the entries' payloads. */
  long bytes() {
    return bytes;
  }

  /**
   * @param index from the one before the first to the last
   */
  int epochAt(long index) {
    return index == firstIndex - 1 ? previousEpoch : at(index).epoch();
  }

  /** Adds an entry, which may be of an earlier writer. */
  void add(QuorumEntry entry) {
    if (entry.index() != lastIndex() + 1) {
      throw new IllegalArgumentException(
          "entry %s follows entry %s".formatted(entry.index(), lastIndex()));
    }
    entries.add(entry);
    bytes += entry.payloadBytes();
  }

  /** Appends an entry and returns its index. */
  long append(int epoch, Kind kind, ByteBuffer payload) {
    add(new QuorumEntry(lastIndex() + 1, epoch, kind, payload));
    return lastIndex();
  }

  /**
   * Appends a command, split into several entries if needed, and returns the index of the last one.
   */
  long appendCommand(int epoch, ByteBuffer command) {
    int partBytes = limits.entryBytes();
    int size = command.remaining();
    if (size <= partBytes) {
      return append(epoch, Kind.WHOLE, command);
    }
    for (int from = 0; from < size; from += partBytes) {
      int length = Math.min(partBytes, size - from);
      Kind kind = from == 0 ? Kind.FIRST : from + length == size ? Kind.LAST : Kind.MIDDLE;
      append(epoch, kind, command.slice(command.position() + from, length));
    }
    return lastIndex();
  }

  /** Entries from an index on, up to the size limit of a message. */
  List<QuorumEntry> from(long index) {
    List<QuorumEntry> found = new ArrayList<>();
    int size = 0;
    for (long at = index; at <= lastIndex(); at++) {
      QuorumEntry entry = at(at);
      size += entry.payloadBytes();
      if (!found.isEmpty() && size > limits.messageBytes()) {
        break;
      }
      found.add(entry);
    }
    return found;
  }

  /**
   * Removes committed entries that all voters have, or that exceed the cache limit.
   *
   * @param keptEverywhere the last index that every voter has stored
   * @param dispensable the last index that is committed and available from a voter
   */
  void trim(long keptEverywhere, long dispensable) {
    int count = 0;
    while (count < entries.size()
        && entries.get(count).index() <= dispensable
        && (entries.get(count).index() <= keptEverywhere || bytes > limits.keptBytes())) {
      bytes -= entries.get(count).payloadBytes();
      previousEpoch = entries.get(count).epoch();
      count++;
    }
    firstIndex += count;
    entries.subList(0, count).clear();
  }

  private QuorumEntry at(long index) {
    return entries.get(Math.toIntExact(index - firstIndex));
  }
}
