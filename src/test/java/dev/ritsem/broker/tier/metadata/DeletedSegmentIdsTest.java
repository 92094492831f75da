package dev.ritsem.broker.tier.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.Test;

class DeletedSegmentIdsTest {
  private final PartitionSegments segments = new PartitionSegments();

  /** Each decoded id has its own copy of the topic's name, and each partition remembers many. */
  @Test
  void theNameInADeletedIdIsNotKept() {
    WeakReference<RemoteLogSegmentId> id = new WeakReference<>(copyAndDelete());

    System.gc();

    assertThat(id.get()).isNull();
    assertThat(segments.apply(started())).isFalse();
  }

  private RemoteLogSegmentId copyAndDelete() {
    RemoteLogSegmentMetadata started = started();
    RemoteLogSegmentId id = started.remoteLogSegmentId();
    segments.apply(started);
    for (RemoteLogSegmentState state :
        List.of(
            RemoteLogSegmentState.DELETE_SEGMENT_STARTED,
            RemoteLogSegmentState.DELETE_SEGMENT_FINISHED)) {
      segments.apply(new RemoteLogSegmentMetadataUpdate(id, 1, Optional.empty(), state, 1));
    }
    return id;
  }

  private static RemoteLogSegmentMetadata started() {
    TopicIdPartition partition = new TopicIdPartition(new Uuid(1, 2), 0, "orders");
    return new RemoteLogSegmentMetadata(
        new RemoteLogSegmentId(partition, new Uuid(3, 4)), 0, 9, 1, 1, 1, 100, Map.of(0, 0L));
  }
}
