package dev.ritsem.simulation;

import dev.ritsem.log.SimulatedDisk;
import dev.ritsem.model.TopicId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;

/**
 * The remote storage and the metadata of its segments, which all brokers share. The storage has
 * outages and damages uploads, but keeps what it has stored.
 */
final class SimulatedTier {
  private static final Path ROOT = Path.of("/tier");
  private static final int ONE_IN_DAMAGED = 4;

  /** A segment in the storage. */
  @SuppressWarnings("ArrayRecordComponent")
  record StoredObject(byte[] records, Map<IndexType, byte[]> indexes) {}

  private final Random random;
  private final Map<RemoteLogSegmentId, StoredObject> objects = new HashMap<>();

  /** Each change of a segment's metadata, in order. A broker knows a prefix. */
  private final List<RemoteLogSegmentMetadata> history = new ArrayList<>();

  private final Map<RemoteLogSegmentId, RemoteLogSegmentMetadata> newest = new HashMap<>();

  /** For the checker: the records of the objects that are complete and not being deleted. */
  private final SimulatedDisk finished = new SimulatedDisk();

  private boolean available = true;
  private boolean damagesUploads;

  SimulatedTier(Random random) {
    this.random = random;
  }

  void setAvailable(boolean isAvailable) {
    available = isAvailable;
  }

  void setDamagesUploads(boolean damages) {
    damagesUploads = damages;
  }

  SimulatedDisk finished() {
    return finished;
  }

  /** The directory with a topic's partitions in {@link #finished}. */
  static Path directoryOf(TopicId topic) {
    return ROOT.resolve(topic.toString());
  }

  void checkAvailable() throws RemoteStorageException {
    if (!available) {
      throw new RemoteStorageException("the storage is not available");
    }
  }

  /** The records of an upload as they arrive. */
  byte[] transferred(byte[] records) {
    if (damagesUploads && records.length > 0 && random.nextInt(ONE_IN_DAMAGED) == 0) {
      int position = random.nextInt(records.length);
      records[position] = (byte) (records[position] ^ (1 << random.nextInt(Byte.SIZE)));
    }
    return records;
  }

  void store(RemoteLogSegmentMetadata segment, StoredObject object) {
    objects.put(segment.remoteLogSegmentId(), object);
  }

  StoredObject find(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
    checkAvailable();
    StoredObject object = objects.get(segment.remoteLogSegmentId());
    if (object == null) {
      throw new RemoteResourceNotFoundException("there is no such object");
    }
    return object;
  }

  void delete(RemoteLogSegmentMetadata segment) {
    objects.remove(segment.remoteLogSegmentId());
    finished.lose(pathOf(segment));
  }

  List<RemoteLogSegmentMetadata> history() {
    return Collections.unmodifiableList(history);
  }

  @Nullable RemoteLogSegmentMetadata newest(RemoteLogSegmentId id) {
    return newest.get(id);
  }

  /** Commits the metadata of a segment, unless another broker has taken it further. */
  void commit(RemoteLogSegmentMetadata segment) {
    RemoteLogSegmentMetadata before = newest.get(segment.remoteLogSegmentId());
    if (before != null
        && !RemoteLogSegmentState.isValidTransition(before.state(), segment.state())) {
      return;
    }
    history.add(segment);
    newest.put(segment.remoteLogSegmentId(), segment);
    StoredObject object = objects.get(segment.remoteLogSegmentId());
    if (object != null && segment.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED) {
      finished.put(pathOf(segment), object.records());
    } else {
      finished.lose(pathOf(segment));
    }
  }

  private static Path pathOf(RemoteLogSegmentMetadata segment) {
    return ROOT.resolve(
        "%s/%s/%020d.%s.log"
            .formatted(
                segment.topicIdPartition().topicId(),
                segment.topicIdPartition().topicPartition(),
                segment.startOffset(),
                segment.remoteLogSegmentId().id()));
  }
}
