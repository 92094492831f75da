package dev.ritsem.broker.log.manifest;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The topic id in the {@code partition.metadata} file of a partition. */
public record StoredTopicId(TopicId id, Checksum checksum) {
  /** What the file has after the id. */
  public enum Checksum {
    /** Nothing: Kafka has written it. */
    NONE,
    /** A part: the machine crashed while Ritsem added it. */
    INCOMPLETE,
    /** The right one, which confirms the id. */
    CONFIRMED
  }

  /** A damaged character changes up to 6 bits. The random ids of two topics differ in some 60. */
  private static final int DAMAGED_BITS_MAX = 16;

  /**
   * The id in a partition's directory; if its file is missing or damaged, that of the {@link
   * ManifestMark}. Empty without either.
   */
  public static Optional<StoredTopicId> read(Disk disk, Path partition) throws IOException {
    Optional<StoredTopicId> inFile = PartitionMetadataFile.read(disk, partition);
    return inFile.isPresent() ? inFile : inMark(disk, partition);
  }

  /**
   * Like {@link #read}, for decisions about whose records these are. The mark also overrules a
   * valid file, which may be a misdirected write of another partition. Lists the directory.
   */
  public static Optional<StoredTopicId> identify(Disk disk, Path partition) throws IOException {
    Optional<StoredTopicId> inFile = PartitionMetadataFile.read(disk, partition);
    return inMark(disk, partition)
        .filter(mark -> inFile.filter(stored -> stored.isOf(mark.id())).isEmpty())
        .or(() -> inFile);
  }

  /** The confirmed id of another topic, if the directory {@linkplain #identify belongs} to one. */
  public static Optional<StoredTopicId> ofOtherTopic(Disk disk, Path partition, TopicId expected)
      throws IOException {
    return identify(disk, partition)
        .filter(stored -> stored.checksum == Checksum.CONFIRMED && !stored.isOf(expected));
  }

  private static Optional<StoredTopicId> inMark(Disk disk, Path partition) throws IOException {
    return ManifestMark.topicIn(disk, partition)
        .map(id -> new StoredTopicId(id, Checksum.CONFIRMED));
  }

  /** Whether Apache Kafka has written the file. */
  public boolean isKafkas() {
    return checksum == Checksum.NONE;
  }

  /** Whether this is the id of the topic, or was before a few of its bits were damaged. */
  public boolean isOf(TopicId topicId) {
    int differentBits =
        Long.bitCount(id.mostSignificantBits() ^ topicId.mostSignificantBits())
            + Long.bitCount(id.leastSignificantBits() ^ topicId.leastSignificantBits());
    return differentBits <= (checksum == Checksum.CONFIRMED ? 0 : DAMAGED_BITS_MAX);
  }
}
