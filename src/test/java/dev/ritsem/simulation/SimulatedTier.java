package dev.ritsem.simulation;

import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.tier.metadata.MetadataLog;
import dev.ritsem.broker.tier.storage.ObservedStore;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/**
 * The directory of objects that all brokers share, and the checker's view of it. An object counts
 * as a copy while the committed records of the metadata topic list it as finished.
 */
final class SimulatedTier {
  private static final Path ROOT = Path.of("/tier");
  private static final int ONE_IN_DAMAGED = 4;
  private static final int ONE_IN_LOST = 4;

  private final Random random;
  private final Scheduler scheduler;
  private final SimulatedDisk objects = new SimulatedDisk();

  /** By the name of the object, also those that are deleted. */
  private final Map<String, RemoteLogSegmentMetadata> segments = new TreeMap<>();

  private final Map<RemoteLogSegmentId, String> names = new HashMap<>();

  /** When a broker last read each object. */
  private final Map<String, Long> readMs = new HashMap<>();

  /** The records of the objects that count, named like segment files. */
  private final SimulatedDisk finished = new SimulatedDisk();

  private final Set<RemoteLogSegmentId> damaged = new HashSet<>();
  private boolean damagesUploads;

  SimulatedTier(Random random, Scheduler scheduler) {
    this.random = random;
    this.scheduler = scheduler;
    objects.createDirectories(ROOT);
  }

  /** The product's storage for a broker. */
  RemoteStorageManager mount(Machine machine, IdSource ids) {
    return ObservedStore.storage(
        machine.disk(),
        objects,
        ROOT,
        ids,
        new ObservedStore.Listener() {
          @Override
          public void stored(String name) {
            damageSometimes(ROOT.resolve(name));
          }

          @Override
          public void read(String name) {
            readMs.put(name, scheduler.nowMs());
          }

          @Override
          public void deleted(String name) {
            update(name);
          }
        });
  }

  void setAvailable(boolean available) {
    objects.refuseOpen(!available);
  }

  void setDamagesUploads(boolean damages) {
    damagesUploads = damages;
  }

  private void damageSometimes(Path upload) {
    if (damagesUploads && random.nextInt(ONE_IN_DAMAGED) == 0) {
      damageContent(upload);
    }
  }

  /** Loses an object or changes its content, and returns what it has done. */
  String damage(RemoteLogSegmentMetadata segment) {
    String name = ObservedStore.nameOf(segment);
    Path file = ROOT.resolve(name);
    damaged.add(segment.remoteLogSegmentId());
    String description = "is lost";
    if (random.nextInt(ONE_IN_LOST) == 0) {
      objects.lose(file);
    } else {
      description = damageContent(file);
    }
    update(name);
    return description;
  }

  private String damageContent(Path file) {
    byte[] bytes = SegmentScanner.content(objects, file);
    Fault fault = any(Stream.of(Fault.values()).filter(Fault::changesContent).toList());
    ContentDamage.Result result =
        ContentDamage.of(
            fault,
            new ContentDamage.Target(
                bytes,
                List.copyOf(SegmentScanner.batchesIn(bytes).keySet()),
                new byte[0],
                () -> SegmentScanner.content(objects, any(objects.files()))),
            random);
    objects.put(file, result.bytes());
    return "has %s: %s".formatted(fault, result.description());
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** For how long no broker has read an object. */
  long unreadForMs(RemoteLogSegmentMetadata segment) {
    return scheduler.nowMs() - readMs.getOrDefault(ObservedStore.nameOf(segment), 0L);
  }

  // The checker's view.

  SimulatedDisk finished() {
    return finished;
  }

  /** The segments whose objects count, by partition and offset. */
  List<RemoteLogSegmentMetadata> copies() {
    return segments.values().stream().filter(segment -> finished.exists(pathOf(segment))).toList();
  }

  List<RemoteLogSegmentMetadata> undamagedCopies() {
    return copies().stream().filter(copy -> !damaged.contains(copy.remoteLogSegmentId())).toList();
  }

  /** The directory with a topic's partitions in {@link #finished}. */
  static Path directoryOf(TopicId topic) {
    return ROOT.resolve(topic.toString());
  }

  /**
   * A batch of the metadata topic is committed. Writers may repeat records, and race with each
   * other.
   */
  void metadataCommitted(StoredBatch batch) {
    for (StoredBatch.StoredRecord record : batch.records()) {
      RemoteLogMetadata metadata =
          MetadataLog.decode(record.value().getBytes(StandardCharsets.ISO_8859_1));
      if (metadata instanceof RemoteLogSegmentMetadata started) {
        names.put(started.remoteLogSegmentId(), ObservedStore.nameOf(started));
        segments.putIfAbsent(ObservedStore.nameOf(started), started);
      } else if (metadata instanceof RemoteLogSegmentMetadataUpdate change) {
        String name = Objects.requireNonNull(names.get(change.remoteLogSegmentId()));
        segments.computeIfPresent(
            name,
            (same, known) ->
                RemoteLogSegmentState.isValidTransition(known.state(), change.state())
                    ? known.createWithUpdates(change)
                    : known);
        update(name);
      }
    }
  }

  private void update(String name) {
    RemoteLogSegmentMetadata segment = Objects.requireNonNull(segments.get(name));
    Path file = ROOT.resolve(name);
    if (segment.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED && objects.exists(file)) {
      byte[] bytes = SegmentScanner.content(objects, file);
      finished.put(
          pathOf(segment),
          Arrays.copyOf(bytes, Math.min(bytes.length, segment.segmentSizeInBytes())));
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
