package dev.ritsem.wire.calls;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The messages of the {@link RitsemCalls} for backups and restores. */
public final class BackupMessages {
  /** Enough for the IDs of 100,000 topics. */
  static final int REQUEST_BYTES_MAX = 4 << 20;

  private BackupMessages() {}

  /** Names a hold of commits. */
  public record CommitHold(long id) {}

  /**
   * What a broker has seen from the beginning of a hold to its release.
   *
   * @param coordinated the partitions of transactions and groups that it has led all the time
   * @param coordinatorPartitions how many of those the cluster has
   * @param topicsDigest of the topics that it knows, other than the brokers' own and those being
   *     restored
   */
  public record HoldReport(
      List<TopicPartition> coordinated, int coordinatorPartitions, long topicsDigest) {
    /** The digest is the sum of these. */
    public static long digestOf(TopicId topic, int partitions) {
      return new SplittableRandom(((long) topic.toString().hashCode() << Integer.SIZE) + partitions)
          .nextLong();
    }
  }

  /** A bucket or a directory. */
  public record BackupLocation(String location) {
    public BackupLocation {
      Objects.requireNonNull(location);
    }
  }

  /**
   * The backups of a cluster.
   *
   * @param nowMs the broker's time
   * @param restoring the topics whose restore is running, or was interrupted
   */
  public record BackupsReport(long nowMs, List<BackupStatus> backups, List<String> restoring) {}

  /**
   * Topics to be created as mirrors of a backup.
   *
   * @param mark see {@link LinkConfigs#RESTORE}
   */
  public record RestoredTopics(String mark, List<RestoredTopic> topics) {
    public RestoredTopics {
      Objects.requireNonNull(mark);
      topics = List.copyOf(topics);
    }
  }

  /**
   * One of them.
   *
   * @param originals the topic in the backup, and then those that it is a copy of
   * @param leaderEpoch the highest of its batches
   */
  public record RestoredTopic(
      String name,
      String sourceName,
      List<Original> originals,
      int partitions,
      int replicationFactor,
      int leaderEpoch,
      Map<String, String> configs) {
    public RestoredTopic {
      Objects.requireNonNull(name);
      Objects.requireNonNull(sourceName);
      originals = List.copyOf(originals);
      configs = Collections.unmodifiableMap(new TreeMap<>(configs));
      Objects.checkIndex(0, originals.size());
    }
  }

  /** The IDs of topics, in the order of the request. */
  public record TopicIds(List<TopicId> ids) {
    public TopicIds {
      ids = List.copyOf(ids);
    }
  }

  /** The batches of these partitions follow the request, in this order. */
  public record RestoredBatches(List<RestoredRange> ranges) {
    public RestoredBatches {
      ranges = List.copyOf(ranges);
    }
  }

  /**
   * Some batches of one partition.
   *
   * @param fromOffset the log must reach this far already, unless it is to start there or later
   * @param startOffset where the log is to start
   */
  public record RestoredRange(
      TopicId topicId, int partition, long fromOffset, long startOffset, int sizeInBytes) {
    public RestoredRange {
      Objects.requireNonNull(topicId);
    }
  }

  /** One for each range. */
  public record RangeResults(List<RangeResult> results) {}

  /** Without an error, all in-sync replicas have the range. */
  public record RangeResult(short errorCode, String message) {}
}
