package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client can grow these collections in one group or partition after another. */
class PeakCapacityTest {
  private static final int PEAK = 10_000;

  @ParameterizedTest
  @CsvSource({
    "coordinator.group.consumer.PartitionOwners, owners",
    "coordinator.group.consumer.ClassicTimers, toJoin",
    "coordinator.group.consumer.ConfirmedPartitions, ofMembers",
    "coordinator.group.consumer.WaitingHeartbeats, replies",
    "coordinator.group.consumer.WaitingHeartbeats, sentIntervalsMs",
    "coordinator.group.classic.GroupMembers, supportedProtocols",
    "coordinator.group.classic.GroupMembers, memberIdsByInstance",
    "coordinator.group.classic.PendingSyncs, memberIds",
    "coordinator.group.classic.RevocationWait, held",
    "coordinator.group.classic.RevocationWait, revoking",
    "coordinator.group.classic.RevocationWait, missing",
    "coordinator.group.share.SharePartitionStates, attempts",
    "server.share.WaitingResponses, waiting",
    "server.delivery.DeliverySchedule, late",
    "coordinator.group.streams.TaskReports, confirmed",
    "coordinator.group.streams.TaskReports, firstOfEpoch",
    "coordinator.group.streams.TaskPositions, byMember",
    "coordinator.group.offset.OffsetExpiry, ofDeletedTopics",
    "coordinator.EntityDeadlines, byEntity",
    "coordinator.AwaitedTransactions, byProducer",
    "coordinator.AwaitedTransactions, byEntity",
    "coordinator.StateMachineTimers, deadlines",
    "log.producer.ProducerStates, producers",
    "log.producer.ProducerStates, withoutRecords",
    "log.producer.ProducerStates, endedAboveHighWatermark",
    "log.producer.UnknownProducerSequences, refused",
    "server.share.KeyOrder, byKey",
    "replication.role.VerificationGuard, waiting",
    "replication.role.VerificationGuards, guards",
    "replication.role.RefusedBatches, newest",
    "replication.role.WaitingAppends, entries",
    "log.producer.OpenTransactions, epochs",
  })
  @SuppressWarnings("unchecked")
  void collectionGivesUpItsPeakCapacity(String owner, String name) throws Exception {
    Class<?> type = Class.forName("dev.ritsem.broker." + owner);
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    Object container = field.get(create(type));

    if (container instanceof Map<?, ?> map) {
      for (long key = 0; key < PEAK; key++) {
        ((Map<Long, Long>) map).put(key, key);
      }
      map.keySet().removeIf(key -> !key.equals(0L));
    } else {
      Collection<Long> elements = (Collection<Long>) container;
      for (long element = 0; element < PEAK; element++) {
        elements.add(element);
      }
      elements.removeIf(element -> element != 0);
    }

    assertThat(ArraySlots.of(container)).isLessThan(100);
  }

  /** Passes null or zero for each parameter. */
  private static Object create(Class<?> type) throws ReflectiveOperationException {
    Constructor<?> constructor = type.getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    return constructor.newInstance(
        Arrays.stream(constructor.getParameterTypes())
            .map(one -> Array.get(Array.newInstance(one, 1), 0))
            .toArray());
  }
}
