package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.metadata.topic.AlterPartitionResult;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.testing.ManualClock;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A leader of three replicas on a simulated disk, which the test calls directly. */
abstract class LeaderFixture {
  static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  static final BrokerId SELF = new BrokerId(1);
  static final BrokerId SECOND = new BrokerId(2);
  static final BrokerId THIRD = new BrokerId(3);
  static final List<BrokerId> REPLICAS = List.of(SELF, SECOND, THIRD);
  static final LeaderEpoch EPOCH = new LeaderEpoch(4);

  final ManualClock clock = new ManualClock(1_700_000_000_000L);
  final AtomicBoolean lease = new AtomicBoolean(true);
  final AppendOutcomes answers = AppendOutcomes.immediate();
  final RecordingOwner owner = new RecordingOwner();
  final RefusedBatches refused = new RefusedBatches();
  final SimulatedDisk disk = new SimulatedDisk();
  final Log log =
      Log.open(disk, Path.of("/data/topic-0"), ID, LogConfig.defaults(), clock, OpenState.UNKNOWN);

  LogConfig config = LogConfig.defaults();

  LeaderRole leading(BrokerId... isr) {
    return new LeaderRole(
        log,
        refused,
        new LeaderAndIsr(EPOCH, 0, REPLICAS, List.of(isr)),
        config,
        Leaders.node(SELF, clock, lease::get),
        owner);
  }

  static void followerFetched(LeaderRole leading, BrokerId follower, long offset) {
    leading.followerFetched(follower, Leaders.BROKER_EPOCH, EPOCH, offset);
  }

  static AlterPartitionResult committed(int partitionEpoch, BrokerId... isr) {
    return result(
        ErrorCode.NONE,
        new PartitionRegistration(REPLICAS, List.of(isr), SELF, EPOCH.value(), partitionEpoch));
  }

  static AlterPartitionResult refused(ErrorCode error) {
    return result(error, null);
  }

  static AlterPartitionResult result(ErrorCode error, @Nullable PartitionRegistration committed) {
    return new AlterPartitionResult(ID.topicId(), 0, error, committed);
  }
}
