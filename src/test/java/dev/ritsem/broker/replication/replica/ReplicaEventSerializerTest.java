package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.util.HexFormat;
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
  private static final String MANIFEST_HEX =
      "0102140002" + "9f0701ff" + "9f020a1901f403ff" + "9f02ff" + "0405";

  private final ReplicaEventSerializer serializer = new ReplicaEventSerializer();

  static Stream<Arguments> golden() {
    return Stream.of(
        Arguments.of(new BecameLeader(EPOCH, 9, ISR), "became-leader-1", "9f07099f011903e8ffff"),
        Arguments.of(
            new BecameFollower(EPOCH, 9, new BrokerId(2)), "became-follower-1", "9f070902ff"),
        Arguments.of(new BecameOffline(EPOCH, 9), "became-offline-1", "9f0709ff"),
        Arguments.of(
            new ReplicaEvent.LogChanged(MANIFEST, List.of(4L)),
            "log-changed-3",
            "9f" + MANIFEST_HEX + "9f04ffff"),
        Arguments.of(
            new ReplicaState(new Offline(EPOCH), 9, MANIFEST),
            "state-4",
            "9f09010700" + MANIFEST_HEX + "ff"),
        Arguments.of(
            new ReplicaEvent.LogRebuilt(MANIFEST), "log-rebuilt-3", "9f" + MANIFEST_HEX + "ff"),
        Arguments.of(new Deleted(), "deleted-1", "9fff"),
        Arguments.of(ReplicaState.INITIAL, "state-1", "9f20002000ff"),
        Arguments.of(new ReplicaState(new Offline(EPOCH), 9, 3), "state-1", "9f0903" + "0700ff"),
        Arguments.of(
            new ReplicaState(new Follower(EPOCH, new BrokerId(2)), 9, 3),
            "state-1",
            "9f0903070102ff"),
        Arguments.of(
            new ReplicaState(new Leader(EPOCH, ISR), 9, 3), "state-1", "9f090307029f011903e8ffff"));
  }

  @ParameterizedTest
  @MethodSource("golden")
  void theFormatOnDiskIsUnchanged(Object object, String manifest, String hex) throws Exception {
    assertThat(serializer.manifest(object)).isEqualTo(manifest);
    assertThat(HexFormat.of().formatHex(serializer.toBinary(object))).isEqualTo(hex);
    assertThat(serializer.fromBinary(HexFormat.of().parseHex(hex), manifest)).isEqualTo(object);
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
  void bytesThatWereCutShortAreRefused(Object object, String manifest, String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex);
    assertThatThrownBy(
            () -> serializer.fromBinary(Arrays.copyOf(bytes, bytes.length - 1), manifest))
        .isInstanceOf(NotSerializableException.class);
  }

  @Test
  void aManifestOfALaterVersionIsRefused() {
    assertThatThrownBy(
            () -> serializer.fromBinary(new byte[] {(byte) 0x9f, (byte) 0xff}, "state-5"))
        .isInstanceOf(NotSerializableException.class)
        .hasMessageContaining("state-5");
  }
}
