package dev.ritsem.broker.backup.write;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.BackupEntry.Chunk;
import dev.ritsem.broker.backup.BackupEntry.DataObject;
import dev.ritsem.broker.backup.BackupEntry.Kind;
import dev.ritsem.broker.backup.BackupEntry.Stored;
import dev.ritsem.broker.backup.BackupEntry.Totals;
import dev.ritsem.broker.backup.ClusterSnapshot;
import dev.ritsem.broker.backup.ClusterSnapshot.Range;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedTopic;
import dev.ritsem.broker.copy.PartitionOffsets.Wanted;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** Adds restore points to one generation. For one thread. */
final class GenerationWriter {
  /** Bounds the size of an entry. */
  private static final int CHUNKS_PER_ENTRY = 50_000;

  private final BackupParts parts;
  private final DataUploads uploads;

  /** Also those that a partial point lacks, which may only seem to be deleted. */
  private final Map<PartitionRef, PartitionCopyCore> partitions = new HashMap<>();

  private BackupEntry last;
  private ClusterSnapshot snapshot;
  private long copies;
  private long objects;
  private long storedAtMs;

  private GenerationWriter(BackupParts parts, BackupEntry last, ClusterSnapshot snapshot) {
    this.parts = parts;
    this.last = last;
    this.snapshot = snapshot;
    this.copies = last.totals().copies();
    this.uploads = new DataUploads(parts, last.generation(), this::nextName);
    for (SavedTopic topic : snapshot.topics()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        partitions.put(
            new PartitionRef(topic.id(), number),
            newCore(topic, number, topic.partitions().get(number)));
      }
    }
  }

  /** Creates a generation. */
  static GenerationWriter begin(BackupParts parts, String clusterId, int generation) {
    Totals none = new Totals(parts.threads().nowMs(), 0, 0, 0, 0);
    return resume(
            parts,
            new BackupEntry(
                BackupEntry.FORMAT,
                clusterId,
                generation,
                0,
                "",
                0,
                Kind.CHECKPOINT,
                false,
                List.of(),
                none,
                new Stored("", 0),
                List.of()),
            ClusterSnapshot.EMPTY)
        .orElseThrow(parts::fenced);
  }

  /** Continues a generation, and fences its earlier writer; empty if that was faster. */
  static Optional<GenerationWriter> resume(
      BackupParts parts, BackupEntry last, ClusterSnapshot snapshot) {
    GenerationWriter writer = new GenerationWriter(parts, last, snapshot);
    return writer.tryStore(Kind.CHECKPOINT, last.timeMs(), false, List.of(), snapshot)
        ? Optional.of(writer)
        : Optional.empty();
  }

  BackupEntry last() {
    return last;
  }

  private PartitionCopyCore newCore(SavedTopic topic, int number, @Nullable Range saved) {
    return new PartitionCopyCore(
        new TopicIdPartition(topic.id(), topic.name(), number), saved, () -> ++copies);
  }

  private String nextName() {
    return "%s-%s-%s".formatted(last.number() + 1, parts.writer(), ++objects);
  }

  /**
   * Reads the cluster, copies its new records, and stores a point.
   *
   * @throws KafkaException if the cluster cannot be read at all; it may be called again
   */
  BackupEntry makePoint() {
    PointProblems problems = new PointProblems();
    PointReader.Target target =
        new PointReader(parts.cluster(), parts.threads(), snapshot, problems).read();
    BackupProcess.requireSameCluster(parts, last, target.topology().clusterId());
    List<CopiedTopic> topics = aimAt(target);
    List<PartitionCopyCore> present =
        topics.stream().flatMap(topic -> topic.cores().stream()).toList();
    storedAtMs = parts.threads().elapsedMs();
    new BatchFetcher(
            parts.cluster(),
            parts.threads(),
            target.topology(),
            parts.options().patience(),
            uploads::add)
        .fetch(
            present,
            () -> {
              if (isCheckpointDue() && !present.stream().allMatch(PartitionCopyCore::isDone)) {
                store(
                    Kind.CHECKPOINT,
                    target.timeMs(),
                    false,
                    List.of(),
                    target.snapshot().with(withRanges(topics)));
                parts
                    .log()
                    .accept(
                        "Generation %s: copying; %s MB so far"
                            .formatted(last.generation(), last.totals().sizeInBytes() / 1_000_000));
              }
            });
    present.forEach(one ->
        one.problem().ifPresent(problem -> problems.add(problem, one.id().topicPartition())));
    List<String> texts = problems.texts();
    store(
        texts.isEmpty() ? Kind.COMPLETE : Kind.PARTIAL,
        target.timeMs(),
        target.isAtomic() && texts.isEmpty(),
        texts,
        target.snapshot().with(withRanges(topics)));
    if (texts.isEmpty()) {
      partitions.values().retainAll(new HashSet<>(present));
    }
    return last;
  }

  private boolean isCheckpointDue() {
    return uploads.unlistedChunks() >= CHUNKS_PER_ENTRY
        || parts.threads().elapsedMs() - storedAtMs >= parts.options().interval().toMillis();
  }

  private List<CopiedTopic> aimAt(PointReader.Target target) {
    List<CopiedTopic> topics = new ArrayList<>();
    for (SavedTopic topic : target.snapshot().topics()) {
      long deleteRetentionMs =
          TopicSettings.own(TopicSettings.DELETE_RETENTION_MS, topic.configs().own());
      List<PartitionCopyCore> cores = new ArrayList<>();
      for (int number = 0; number < target.topology().partitionsOf(topic.name()); number++) {
        PartitionRef ref = new PartitionRef(topic.id(), number);
        PartitionCopyCore core =
            partitions.computeIfAbsent(ref, first -> newCore(topic, ref.partition(), null));
        Wanted leader = target.topology().leaderOf(ref);
        OffsetRange offsets = target.offsets().get(core.id().topicPartition());
        core.aimAt(
            leader == null || offsets == null
                ? null
                : new PartitionCopyCore.Aim(
                    offsets, leader.leaderEpoch(), deleteRetentionMs, target.timeMs()));
        cores.add(core);
      }
      topics.add(new CopiedTopic(topic, cores));
    }
    return topics;
  }

  private static List<SavedTopic> withRanges(List<CopiedTopic> topics) {
    return topics.stream().map(CopiedTopic::withRanges).toList();
  }

  private record CopiedTopic(SavedTopic topic, List<PartitionCopyCore> cores) {
    SavedTopic withRanges() {
      List<Range> ranges = cores.stream().map(PartitionCopyCore::range).toList();
      int leaderEpoch =
          ranges.stream().mapToInt(Range::lastEpoch).reduce(topic.leaderEpoch(), Math::max);
      return new SavedTopic(
          topic.name(),
          topic.id(),
          topic.replicationFactor(),
          leaderEpoch,
          topic.configs(),
          ranges);
    }
  }

  private void store(
      Kind kind, long readAtMs, boolean isAtomic, List<String> problems, ClusterSnapshot next) {
    if (!tryStore(kind, readAtMs, isAtomic, problems, next)) {
      throw parts.fenced();
    }
  }

  /** The entry comes last, so a crash leaves at most objects that nothing names. */
  private boolean tryStore(
      Kind kind, long readAtMs, boolean isAtomic, List<String> problems, ClusterSnapshot next) {
    List<DataObject> data = uploads.finish();
    String name = BackupArchive.SNAPSHOTS + nextName();
    Stored stored = parts.persistently(() -> parts.archive().put(last.generation(), name, next));
    // The clock may have been set back.
    long timeMs = Math.max(readAtMs, last.timeMs() + 1);
    BackupEntry entry =
        new BackupEntry(
            BackupEntry.FORMAT,
            last.clusterId(),
            last.generation(),
            last.number() + 1,
            parts.writer(),
            timeMs,
            kind,
            isAtomic,
            problems,
            totals(kind == Kind.COMPLETE ? timeMs : 0, stored, data),
            stored,
            data);
    if (!parts.persistently(() -> parts.archive().create(entry))) {
      return false;
    }
    last = entry;
    snapshot = next;
    storedAtMs = parts.threads().elapsedMs();
    return true;
  }

  private Totals totals(long completeMs, Stored stored, List<DataObject> data) {
    Totals before = last.totals();
    long dataBytes =
        data.stream()
            .flatMap(object -> object.chunks().stream())
            .mapToLong(Chunk::sizeInBytes)
            .sum();
    return new Totals(
        before.startMs(),
        before.firstCompleteMs() == 0 ? completeMs : before.firstCompleteMs(),
        Math.max(before.lastCompleteMs(), completeMs),
        before.sizeInBytes() + stored.sizeInBytes() + dataBytes,
        copies);
  }
}
