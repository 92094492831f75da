package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectScansTest {
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final StorageCalls calls = new StorageCalls(timer);
  private final RemoteCopies remote = new RemoteCopies();
  private final ObjectScans scans =
      new ObjectScans(
          remote.storage, calls, new RemoteIndexes(remote.storage, calls, clock, () -> 0), clock);

  @AfterEach
  void stop() {
    timer.shutdown();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMissingObjectIsDamageUnlessThisNodeHasDeletedIt(boolean isDeleted) throws Exception {
    TopicIdPartition partition = new TopicIdPartition(new Uuid(1, 1), 0, "orders");
    RemoteLogSegmentId id = new RemoteLogSegmentId(partition, new Uuid(9, 1));
    RemoteLogSegmentMetadata segment =
        new RemoteLogSegmentMetadata(id, 0, 9, 1, 1, 0, 100, new TreeMap<>(Map.of(0, 0L)));
    if (isDeleted) {
      scans.expectMissing(segment);
    }

    scans.verify(segment);

    assertThat(scans.damageIn(partition).isEmpty()).isEqualTo(isDeleted);
  }
}
