package dev.ritsem.broker.backup;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * One step of a generation. It is stored after all objects that it names, and never changed.
 *
 * @param number from 1, without gaps
 * @param writer tells one run of a backup process from others
 * @param timeMs when the cluster was read; rises with the number
 * @param isAtomic whether each transaction is complete in all partitions, or in none
 * @param problems why a point is partial
 * @param snapshot the {@link ClusterSnapshot}
 * @param objects the batches since the entry before
 */
public record BackupEntry(
    int format,
    String clusterId,
    int generation,
    long number,
    String writer,
    long timeMs,
    Kind kind,
    boolean isAtomic,
    List<String> problems,
    Totals totals,
    Stored snapshot,
    List<DataObject> objects) {
  /** Of all objects that an entry names. */
  public static final int FORMAT = 1;

  /** What can be restored from an entry. */
  public enum Kind {
    /** Nothing. It saves the progress of a long copy, or fences another writer. */
    CHECKPOINT,
    /** A restore point with problems. */
    PARTIAL,
    COMPLETE
  }

  /**
   * The generation up to this entry.
   *
   * @param firstCompleteMs the time of its first complete point, and {@code lastCompleteMs} that of
   *     its last; 0 without one
   * @param copies how many {@linkplain ClusterSnapshot.Range#copy copies} of partitions it has
   *     begun
   */
  public record Totals(
      long startMs, long firstCompleteMs, long lastCompleteMs, long sizeInBytes, long copies) {}

  /** An object, by its name within the generation. */
  public record Stored(String name, long sizeInBytes) {}

  /** Unchanged batches of many partitions, in an object of this name within the generation. */
  public record DataObject(String name, List<Chunk> chunks) {}

  /**
   * All batches that a partition had from one offset up to another.
   *
   * @param copy see {@link ClusterSnapshot.Range#copy}
   * @param position in the object
   * @param oldestMs the lowest timestamp of a batch; {@link Long#MAX_VALUE} if none has one
   */
  public record Chunk(
      long copy,
      long fromOffset,
      long nextOffset,
      int position,
      int sizeInBytes,
      int crc,
      long oldestMs) {
    /** The checksum of some batches, which unlike their own covers offsets and epochs. */
    public static int crcOf(ByteBuffer batches) {
      CRC32C crc = new CRC32C();
      crc.update(batches.duplicate());
      return (int) crc.getValue();
    }
  }

  public Instant time() {
    return Instant.ofEpochMilli(timeMs);
  }
}
