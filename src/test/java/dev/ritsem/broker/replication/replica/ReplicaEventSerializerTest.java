package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.SealedSegment;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameFollower;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameLeader;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameOffline;
import dev.ritsem.broker.replication.replica.ReplicaEvent.Deleted;
import dev.ritsem.broker.replication.replica.ReplicaState.Follower;
import dev.ritsem.broker.replication.replica.ReplicaState.Leader;
import dev.ritsem.broker.replication.replica.ReplicaState.Offline;
import java.io.NotSerializableException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ReplicaEventSerializerTest {
  private static final List<BrokerId> ISR = List.of(new BrokerId(1), new BrokerId(1000));
  private static final LeaderEpoch EPOCH = new LeaderEpoch(7);

  private static final LogManifest MANIFEST =
      new LogManifest(
          1,
          2,
          20,
          0,
          0,
          List.of(new OffsetAndEpoch(1, 7)),
          List.of(new SealedSegment(2, 10, 500, 3)),
          List.of(2L),
          2,
          4,
          5);
  private static final String MANIFEST_FIELDS =
      "{logStartOffset:1,localStartOffset:2,flushedOffset:20,requiredEnd:0,requiredEpoch:0,"
          + "epochs:[{offset:1,leaderEpoch:7}],segments:[{baseOffset:2,endOffset:10,sizeInBytes:500,checksum:3}],"
          + "damagedSegments:[2],replayFrom:2,copiedFrom:4,generation:5}";

  private final ReplicaEventSerializer serializer = new ReplicaEventSerializer();

  /** An object, its manifest, and its CBOR written as JSON without quotes. */
  static Stream<Arguments> golden() {
    return Stream.of(
        Arguments.of(
            new BecameLeader(EPOCH, 9, ISR),
            "became-leader",
            "{leaderEpoch:7,partitionEpoch:9,isr:[1,1000]}"),
        Arguments.of(
            new BecameFollower(EPOCH, 9, new BrokerId(2)),
            "became-follower",
            "{leaderEpoch:7,partitionEpoch:9,leader:2}"),
        Arguments.of(
            new BecameOffline(EPOCH, 9), "became-offline", "{leaderEpoch:7,partitionEpoch:9}"),
        Arguments.of(
            new ReplicaEvent.LogChanged(MANIFEST, List.of(4L)),
            "log-changed",
            "{changes:" + MANIFEST_FIELDS + ",removedSegments:[4]}"),
        Arguments.of(
            new ReplicaEvent.LogRebuilt(MANIFEST),
            "log-rebuilt",
            "{manifest:" + MANIFEST_FIELDS + "}"),
        Arguments.of(new Deleted(), "deleted", "{}"),
        state(new Offline(LeaderEpoch.NONE), "[offline,{leaderEpoch:-1}]"),
        state(new Follower(EPOCH, new BrokerId(2)), "[follower,{leaderEpoch:7,leader:2}]"),
        state(new Leader(EPOCH, ISR), "[leader,{leaderEpoch:7,isr:[1,1000]}]"));
  }

  private static Arguments state(ReplicaState.RoleState role, String fields) {
    return Arguments.of(
        new ReplicaState(role, 9, MANIFEST),
        "state",
        "{role:" + fields + ",partitionEpoch:9,log:" + MANIFEST_FIELDS + "}");
  }

  @ParameterizedTest
  @MethodSource("golden")
  void theFormatOnDiskIsUnchanged(Object object, String manifest, String fields) throws Exception {
    byte[] bytes = serializer.toBinary(object);

    assertThat(serializer.manifest(object)).isEqualTo(manifest);
    assertThat(new CBORMapper().readTree(bytes).toString().replace("\"", "")).isEqualTo(fields);
    assertThat(serializer.fromBinary(bytes, manifest)).isEqualTo(object);
  }

  @Test
  void aShortLogKeepsTheEpochOfItsLostEnd() throws Exception {
    Object event =
        new ReplicaEvent.LogRebuilt(
            new LogManifest(0, 0, 2, 9, 7, List.of(), List.of(), List.of(), 2, 4, 5));

    assertThat(serializer.fromBinary(serializer.toBinary(event), serializer.manifest(event)))
        .isEqualTo(event);
  }

  @Test
  void everyKindOfEventThatIsWrittenHasGoldenBytes() {
    List<Class<?>> covered =
        golden().<Class<?>>map(arguments -> arguments.get()[0].getClass()).distinct().toList();
    assertThat(ReplicaEvent.class.getPermittedSubclasses())
        .filteredOn(type -> !covered.contains(type))
        .containsExactly(ReplicaEvent.EventsLost.class);
  }

  @ParameterizedTest
  @MethodSource("golden")
  void bytesThatWereCutShortAreRefused(Object object, String manifest) {
    byte[] bytes = serializer.toBinary(object);
    assertThatThrownBy(
            () -> serializer.fromBinary(Arrays.copyOf(bytes, bytes.length - 1), manifest))
        .isInstanceOf(NotSerializableException.class);
  }

  @Test
  void aManifestOfALaterVersionIsRefused() {
    assertThatThrownBy(
            () -> serializer.fromBinary(new byte[] {(byte) 0xbf, (byte) 0xff}, "state-2"))
        .isInstanceOf(NotSerializableException.class)
        .hasMessageContaining("state-2");
  }
}
