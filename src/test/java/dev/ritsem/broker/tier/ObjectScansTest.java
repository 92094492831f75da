package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.CapturedLog;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectScansTest {
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final StorageCalls calls = new StorageCalls(timer);
  private final RemoteCopies remote = new RemoteCopies();
  private final TopicIdPartition partition = new TopicIdPartition(new Uuid(1, 1), 0, "orders");
  private final RemoteLogSegmentMetadata segment =
      new RemoteLogSegmentMetadata(
          new RemoteLogSegmentId(partition, new Uuid(9, 1)),
          0,
          9,
          1,
          1,
          0,
          100,
          new TreeMap<>(Map.of(0, 0L)));
  private boolean leads = true;
  private final ObjectScans scans =
      new ObjectScans(
          remote.storage,
          calls,
          new RemoteIndexes(remote.storage, calls, clock, () -> 0),
          any -> leads,
          clock);

  @AfterEach
  void stop() {
    timer.shutdown();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMissingObjectIsDamageUnlessThisNodeHasDeletedIt(boolean isDeleted) throws Exception {
    if (isDeleted) {
      scans.expectMissing(segment);
    }

    scans.verify(segment);

    assertThat(scans.damageIn(partition).isEmpty()).isEqualTo(isDeleted);
  }

  /** A follower learns of deletions late. It keeps its own copy all the same. */
  @Test
  void onlyALeaderCallsAMissingObjectDamaged() throws Exception {
    try (CapturedLog log = new CapturedLog(ObjectScans.class.getName())) {
      leads = false;
      scans.verify(segment);
      assertThat(scans.damageIn(partition)).isNotEmpty();
      assertThat(log.lines()).singleElement().asString().contains("leader has just deleted it");

      leads = true;
      scans.verify(segment);
      assertThat(log.lines()).last().asString().contains("are damaged or missing");
    }
  }
}
