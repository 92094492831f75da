package dev.ritsem.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeat;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.testing.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every key of a group's records repeats its ID. */
class LongGroupIdTest {
  private static final int ID_BYTES = 30_000;
  private static final String LONG_ID = "\u20ac".repeat(ID_BYTES / 3);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOffsetIsChargedForItsKey(boolean transactional) {
    NamedGroup group = new NamedGroup(LONG_ID);
    group.commit(0, 25, transactional);
    assertThat(group.heapBytes()).isBetween(24L * ID_BYTES, 26L * ID_BYTES);

    group.commit(0, 25, transactional);
    assertThat(group.heapBytes()).isBetween(24L * ID_BYTES, 26L * ID_BYTES);
  }

  @Test
  void aMemberIsChargedForItsKeys() {
    NamedGroup group = new NamedGroup(LONG_ID);
    group.join("a");
    long before = group.heapBytes();
    group.join("b");

    assertThat(group.heapBytes() - before).isGreaterThan(3L * ID_BYTES);
  }

  @Test
  void anOrdinaryIdCostsNothing() {
    NamedGroup shortest = new NamedGroup("g");
    NamedGroup longest = new NamedGroup("g".repeat(255));
    shortest.commit(0, 25, false);
    longest.commit(0, 25, false);

    assertThat(longest.heapBytes()).isEqualTo(shortest.heapBytes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGroupIsDeletedInBatchesThatTheLogTakes(boolean transactional) {
    NamedGroup group = new NamedGroup(LONG_ID);
    group.driver.limitBatches(20L * ID_BYTES);
    group.commit(0, 15, transactional);
    group.commit(15, 30, transactional);

    int before = group.driver.events().size();
    ErrorCode result = group.delete();
    assertThat(group.driver.events().size() - before).isBetween(1, 19);
    assertThat(result).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(group.delete()).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(group.delete()).isEqualTo(ErrorCode.NONE);
    assertThat(group.driver.isIdle()).isTrue();
    assertThat(group.heapBytes()).isLessThan(5_000);
  }

  @Test
  void offsetsExpire() {
    NamedGroup group = new NamedGroup(LONG_ID);
    group.commit(0, 25, false);

    group.driver.advanceMs(Duration.ofDays(8).toMillis());

    assertThat(group.driver.isIdle()).isTrue();
  }

  private static final class NamedGroup {
    final String id;
    final StateMachineDriver<GroupEvent, GroupRequest, GroupStateMachine> driver;

    NamedGroup(String id) {
      this.id = id;
      this.driver =
          new StateMachineDriver<>(
              id,
              new GroupStateMachineFactory(
                  GroupSettings.of(Settings.defaults()),
                  () -> ClusterImage.EMPTY,
                  IdSource.from(Seeds.random(3)),
                  new GroupMeters(new Metrics()),
                  (group, patterns, permissions) -> {}),
              GroupTypes.RECORDS);
    }

    long heapBytes() {
      return driver.machine().heapBytes();
    }

    void commit(int from, int to, boolean transactional) {
      Answer<List<ErrorCode>> answer = new Answer<>();
      driver.tell(
          new CommitOffsets(
              id,
              new CommitterIdentity("", null, -1, transactional, 3),
              CommitOffsets.BROKERS_RETENTION,
              transactional ? new ProducerIdAndEpoch(7, (short) 0) : ProducerIdAndEpoch.NONE,
              IntStream.range(from, to).mapToObj(it -> GroupDriver.at("t", it, 1)).toList(),
              answer));
      assertThat(answer.response()).containsOnly(ErrorCode.NONE);
    }

    void join(String memberId) {
      driver.tell(
          new ConsumerHeartbeat(
              1,
              id,
              memberId,
              ConsumerHeartbeat.JOIN_EPOCH,
              null,
              null,
              45_000,
              List.of("t"),
              null,
              null,
              Map.of(),
              "client",
              "/127.0.0.1",
              topic -> true,
              null,
              false,
              new Answer<>()));
    }

    ErrorCode delete() {
      Answer<ErrorCode> answer = new Answer<>();
      driver.tell(new DeleteGroup(id, answer));
      return answer.response();
    }
  }
}
