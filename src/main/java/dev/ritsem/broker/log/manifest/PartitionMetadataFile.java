package dev.ritsem.broker.log.manifest;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CheckpointFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.manifest.StoredTopicId.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code partition.metadata} in a partition's directory: it contains the id of the topic.
 *
 * <pre>
 *  version: 0
 *  topic_id: r7UIn3qvQ2uxYxG1zXMNeg
 *  checksum: 1288104893
 * </pre>
 *
 * <p>The checksum, the CRC-32C of the id's text, prevents that a partition is deleted because a
 * changed bit makes its topic id look like that of a deleted topic. Kafka ignores that line and
 * writes none; a file without it gets it when the log is opened.
 */
public final class PartitionMetadataFile {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionMetadataFile.class);

  private static final String VERSION_LINE = "version: 0";
  private static final String TOPIC_ID = "topic_id:";
  private static final String CHECKSUM = "checksum:";

  /**
   * Writes the file if it has no topic id or no checksum.
   *
   * @throws IOException if the directory belongs to a topic with another id
   */
  public static void ensure(Disk disk, Path directory, TopicIdPartition id) throws IOException {
    Path file = directory.resolve(LogFileNames.PARTITION_METADATA);
    Optional<StoredTopicId> found = read(disk, directory);
    if (found.isEmpty() || (!found.get().isOf(id.topicId()) && isMarked(disk, directory, id))) {
      AtomicFile.replace(disk, file, content(id.topicId()));
    } else if (!found.get().isOf(id.topicId())) {
      throw new IOException(
          "it belongs to topic id %s, not %s".formatted(found.get().id(), id.topicId()));
    } else if (found.get().checksum() != Checksum.CONFIRMED) {
      overwrite(disk, file, content(id.topicId()));
    }
  }

  /**
   * Cuts the checksum off the file of a log that Apache Kafka gets, so that the next takeover knows
   * the log as Kafka's. A damaged file gets the id of the {@link ManifestMark}, which must still be
   * there. Waits for the disk.
   */
  public static void release(Disk disk, Path directory) throws IOException {
    Optional<StoredTopicId> found = read(disk, directory);
    Optional<TopicId> marked = ManifestMark.topicIn(disk, directory);
    Path file = directory.resolve(LogFileNames.PARTITION_METADATA);
    if (marked.isPresent() && !marked.equals(found.map(StoredTopicId::id))) {
      AtomicFile.replaceDurably(disk, file, kafkasContent(marked.get().toString()));
    } else if (found.isPresent()) {
      if (!found.get().isKafkas()) {
        overwrite(disk, file, kafkasContent(found.get().id().toString()));
      }
      AtomicFile.force(disk, file);
    }
  }

  private static boolean isMarked(Disk disk, Path directory, TopicIdPartition id)
      throws IOException {
    return ManifestMark.topicIn(disk, directory).filter(id.topicId()::equals).isPresent();
  }

  /**
   * Adds or cuts the checksum in place and without waiting for the disk, because a takeover adds it
   * for each partition. The bytes before it stay the same. So a crash of the machine leaves the old
   * content, the new, or a last line without its end, which does not count.
   */
  private static void overwrite(Disk disk, Path file, String content) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8));
    try (DiskFile target = disk.open(file)) {
      target.write(bytes, 0);
    }
    Removal.openCut(disk, file, bytes.limit()).close();
  }

  private static String content(TopicId topicId) {
    // Formatting took a hundredth of the creation of a topic.
    String id = topicId.toString();
    return kafkasContent(id) + "\n" + CHECKSUM + " " + checksum(id) + "\n";
  }

  private static String kafkasContent(String topicId) {
    return VERSION_LINE + "\n" + TOPIC_ID + " " + topicId;
  }

  private static long checksum(String topicId) {
    return CheckpointFile.checksum(ByteBuffer.wrap(topicId.getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * The topic's id; empty if the file is missing or corrupt. It is flushed with the log's first
   * flush, so after an earlier crash of the machine it can have any content.
   */
  public static Optional<StoredTopicId> read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(LogFileNames.PARTITION_METADATA);
    try {
      String text = AtomicFile.readDerivedText(disk, file);
      List<String> lines = text.lines().toList();
      if (lines.size() < 2 || !lines.get(1).startsWith(TOPIC_ID)) {
        throw new IllegalArgumentException("the second line does not begin with topic_id:");
      }
      String id = lines.get(1).substring(TOPIC_ID.length()).trim();
      Checksum checksum = lines.size() == 2 ? Checksum.NONE : Checksum.INCOMPLETE;
      if (lines.size() > 2 && text.endsWith("\n")) {
        if (!lines.get(2).equals(CHECKSUM + " " + checksum(id))) {
          throw new IllegalArgumentException("checksum mismatch");
        }
        checksum = Checksum.CONFIRMED;
      }
      return Optional.of(new StoredTopicId(TopicId.parse(id), checksum));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IllegalArgumentException | CorruptFileException e) {
      LOG.warn("{}: no readable topic id: {}", file, e.getMessage());
      return Optional.empty();
    }
  }

  private PartitionMetadataFile() {}
}
