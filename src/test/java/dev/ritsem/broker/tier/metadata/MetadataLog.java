package dev.ritsem.broker.tier.metadata;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.Origin;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.jspecify.annotations.Nullable;

/** A partition of the metadata topic on disk. */
public final class MetadataLog {
  private static final TopicIdPartition ID =
      new TopicIdPartition(new TopicId(5, 6), SystemTopics.REMOTE_LOG_METADATA, 0);

  private MetadataLog() {}

  /** Writes committed records, each in a batch of its own. */
  public static Log with(Path directory, Clock clock, List<RemoteLogMetadata> records) {
    Log log =
        Log.open(NioDisk.INSTANCE, directory, ID, LogConfig.defaults(), clock, OpenState.UNKNOWN);
    for (RemoteLogMetadata record : records) {
      ByteBuffer batch;
      try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
        builder.append(
            clock.nowMs(), null, ByteBuffer.wrap(MetadataRecordFormat.write(record)), List.of());
        batch = builder.build();
      }
      log.appendAsLeader(
          BatchValidator.validate(batch, BatchRules.INTERNAL, clock.nowMs(), Origin.COORDINATOR),
          0);
      log.advanceHighWatermark(Long.MAX_VALUE);
    }
    return log;
  }

  /** Decodes the value of a record. */
  public static @Nullable RemoteLogMetadata decode(byte[] value) {
    return MetadataRecordFormat.read(ByteBuffer.wrap(value));
  }
}
