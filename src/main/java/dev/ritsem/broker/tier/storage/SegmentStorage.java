package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.broker.tier.storage.SegmentLayout.StoredIndex;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/**
 * A storage that keeps each segment with its indexes in one object: one request stores it, and each
 * read is a range of it. Object stores charge for requests.
 *
 * <p>It is a plugin, too: so Apache Kafka has all records after a cluster was released to it.
 */
public final class SegmentStorage implements RemoteStorageManager {
  @SuppressWarnings("NullAway.Init")
  private ObjectStore objects;

  /** Has the files of the segments that are copied. */
  private final Disk disk;

  /** For {@link #configure}. */
  public SegmentStorage() {
    this.disk = NioDisk.INSTANCE;
  }

  SegmentStorage(Disk disk, ObjectStore objects) {
    this.disk = disk;
    this.objects = objects;
  }

  /**
   * Opens the storage of a plugin.
   *
   * @param configs {@code ritsem.tier} and its settings for S3, as on the nodes of Ritsem
   * @throws SettingsException if they select no storage
   */
  @Override
  public void configure(Map<String, ?> configs) {
    List<Setting<?>> declared = new ArrayList<>(S3Settings.all());
    declared.add(TierSettings.TIER);
    Map<String, Settings.Given> given = new HashMap<>();
    for (Setting<?> setting : declared) {
      Object value = configs.get(setting.name());
      if (value != null) {
        given.put(setting.name(), new Settings.Given(value.toString(), "the plugin's settings"));
      }
    }
    objects =
        TierStorages.store(
            Settings.of(declared, given),
            ClockAndRandomness.of(SystemClock.INSTANCE, new SecureRandom()));
  }

  @Override
  public Optional<CustomMetadata> copyLogSegmentData(
      RemoteLogSegmentMetadata segment, LogSegmentData data) throws RemoteStorageException {
    List<ByteSource> files = new ArrayList<>();
    SegmentLayout layout;
    try {
      files.add(ByteSource.of(disk, data.logSegment()));
      List<StoredIndex> indexes = new ArrayList<>();
      for (IndexType type : SegmentLayout.INDEXES) {
        ByteSource index = source(data, type);
        files.add(index);
        indexes.add(new StoredIndex(Math.toIntExact(index.length()), index.crc32c()));
      }
      layout = new SegmentLayout(Math.toIntExact(files.get(0).length()), indexes);
    } catch (IOException e) {
      throw new RemoteStorageException(
          "cannot copy %s: %s".formatted(data.logSegment(), FileFaults.explain(e)), e);
    }
    files.add(ByteSource.of(layout.toBytes()));
    objects.put(name(segment), ByteSource.join(files));
    return Optional.of(new CustomMetadata(layout.toBytes()));
  }

  private ByteSource source(LogSegmentData data, IndexType type) throws IOException {
    return switch (type) {
      case OFFSET -> ByteSource.of(disk, data.offsetIndex());
      case TIMESTAMP -> ByteSource.of(disk, data.timeIndex());
      case TRANSACTION ->
          data.transactionIndex().isPresent()
              ? ByteSource.of(disk, data.transactionIndex().get())
              : ByteSource.EMPTY;
      case PRODUCER_SNAPSHOT -> ByteSource.of(disk, data.producerSnapshotIndex());
      case LEADER_EPOCH -> ByteSource.of(bytes(data.leaderEpochIndex()));
    };
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start)
      throws RemoteStorageException {
    return fetchLogSegment(segment, start, Integer.MAX_VALUE);
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end)
      throws RemoteStorageException {
    if (start < 0 || end < start) {
      throw new IllegalArgumentException("invalid range: %s to %s".formatted(start, end));
    }
    long afterEnd = Math.min(end + 1L, layout(segment).log());
    return objects.read(name(segment), start, Math.max(0, afterEnd - start));
  }

  @Override
  public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType index)
      throws RemoteStorageException {
    SegmentLayout layout = layout(segment);
    StoredIndex stored = layout.index(index);
    if (index == IndexType.TRANSACTION && stored.length() == 0) {
      throw new RemoteResourceNotFoundException("no aborted transactions in " + name(segment));
    }
    InputStream bytes;
    try {
      bytes = objects.read(name(segment), layout.position(index), stored.length());
    } catch (RemoteResourceNotFoundException lost) {
      if (index != IndexType.TRANSACTION) {
        throw lost;
      }
      // This exception would mean that no transaction was aborted. Without bytes, the checksum
      // fails.
      bytes = InputStream.nullInputStream();
    }
    return new VerifiedIndexStream(bytes, name(segment), stored.checksum());
  }

  private SegmentLayout layout(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
    Optional<CustomMetadata> known = segment.customMetadata();
    return SegmentLayout.read(
        known.isPresent()
            ? known.get().value()
            : objects.readEnd(name(segment), SegmentLayout.BYTES));
  }

  @Override
  public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
    objects.delete(name(segment), segment.customMetadata().isEmpty());
  }

  @Override
  public void close() {
    objects.close();
  }

  /**
   * The name of a segment's object. The ids make it unique, also among clusters; the topic's name
   * is there for people.
   */
  static String name(RemoteLogSegmentMetadata segment) {
    TopicIdPartition partition = segment.remoteLogSegmentId().topicIdPartition();
    return String.format(
        Locale.ROOT,
        "%s/%s/%s/%020d-%s.segment",
        partition.topic().replaceAll("[^A-Za-z0-9._-]", "_").replaceAll("^\\.+$", "_"),
        partition.topicId(),
        partition.partition(),
        segment.startOffset(),
        segment.remoteLogSegmentId().id());
  }
}
