package dev.ritsem.node.internal.akka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.Identify;
import akka.actor.setup.ActorSystemSetup;
import akka.cluster.protobuf.msg.ClusterMessages;
import akka.protobufv3.internal.ByteString;
import akka.remote.ContainerFormats;
import akka.remote.SystemMessageFormats.DeathWatchNotificationData;
import akka.remote.SystemMessageFormats.SystemMessage;
import akka.remote.SystemMessageFormats.WatchData;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.membership.MembershipTimings;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.cluster.ClusterAkkaConfig;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.cluster.NodeAddress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** What a peer can make the serializers of a node do. */
class SerializersInUseTest {
  private static final int REMOTE_DEPLOYMENT = 3;
  private static final int BYTES = 4;
  private static final int CLUSTER = 5;
  private static final int MISCELLANEOUS = 16;
  private static final int ARTERY = 17;
  private static final int SYSTEM_MESSAGES = 22;
  private static final int TYPED_REFERENCES = 24;

  private static final Config REFERENCE = ConfigFactory.defaultReference();
  private static final ActorSystem SYSTEM =
      ActorSystem.create(
          "serializers",
          ActorSystemSetup.create(
              BootstrapSetup.create(SerializersInUse.of(REFERENCE, false)),
              SerializersInUse.guarded(REFERENCE)));

  private final Serialization serialization = SerializationExtension.get(SYSTEM);

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
    SYSTEM.getWhenTerminated().toCompletableFuture().join();
  }

  private Throwable refusal(int serializer, String manifest, byte[] bytes) {
    return serialization.deserialize(bytes, serializer, manifest).failed().get();
  }

  @Test
  void onlyListedSerializersCanBeChosen() {
    assertThat(CollectionConverters.asJava(serialization.serializerByIdentity()).values())
        .filteredOn(one -> !(one instanceof GuardedSerializer || one instanceof UnusedSerializer))
        .extracting(one -> one.getClass().getName())
        .allMatch(name ->
            name.matches(
                "akka.serialization.\\w+\\$?|akka.actor.typed.internal.MiscMessageSerializer"));
  }

  @Test
  void peersDeployNoActors() {
    BrokerId self = new BrokerId(1);
    NodeAddress address = new NodeAddress("localhost", 25_521);
    Config deployment =
        ClusterAkkaConfig.of(
                new ClusterSettings(
                    self,
                    address,
                    address,
                    List.of(new ClusterSettings.VoterAddress(self, address)),
                    true,
                    null),
                MembershipTimings.of(NodeSettings.of(Map.of())))
            .withFallback(REFERENCE)
            .getConfig("akka.remote.deployment");

    assertThat(deployment.getBoolean("enable-allow-list")).isTrue();
    assertThat(deployment.getStringList("allowed-actor-classes")).isEmpty();
    assertThat(refusal(REMOTE_DEPLOYMENT, "", new byte[0]))
        .hasMessageContaining("Cannot find serializer with id [3]");
  }

  @Test
  void aConfigurationIncludesNothing() {
    String text = "include file(\"/etc/hosts\")";

    assertThat(refusal(MISCELLANEOUS, "CF", text.getBytes(UTF_8)))
        .hasMessageContaining("nodes do not send it");
    assertThat(refusal(CLUSTER, "IJ", join(text)))
        .hasMessageContaining("not allowed in valid JSON");
    assertThat(refusal(CLUSTER, "IJ", join("{\"a\":".repeat(5_000))))
        .hasMessageContaining("too many objects");
    assertThat(serialization.deserialize(join("{\"include\":1}"), CLUSTER, "IJ").isSuccess())
        .isTrue();
  }

  private static byte[] join(String config) {
    return ClusterMessages.InitJoin.newBuilder().setCurrentConfig(config).build().toByteArray();
  }

  @Test
  void nestingIsBounded() {
    Object nested = "core";
    for (int i = 0; i < 20; i++) {
      nested = Option.apply(nested);
    }
    byte[] startsOfGroups = new byte[1_000_000];
    Arrays.fill(startsOfGroups, (byte) 0x7b);

    assertThat(refusal(MISCELLANEOUS, "C", serialization.serialize(nested).get()))
        .hasMessageContaining("nested too deeply");
    assertThat(refusal(CLUSTER, "J", startsOfGroups)).hasMessageContaining("refused");
    assertThat(
            serialization
                .deserialize(serialization.serialize(new Identify("it")).get(), MISCELLANEOUS, "A")
                .get())
        .isEqualTo(new Identify("it"));
  }

  @Test
  void pathsInMessagesAreBounded() {
    for (String local : List.of("/a".repeat(33), "/" + "a".repeat(2_048))) {
      String path = "akka://r@h:1" + local;
      var ref = ContainerFormats.ActorRef.newBuilder().setPath(path).build();
      var usual = ContainerFormats.ActorRef.newBuilder().setPath("akka://r@h:1/a").build();
      var identity =
          ContainerFormats.ActorIdentity.newBuilder()
              .setRef(ref)
              .setCorrelationId(
                  ContainerFormats.Payload.newBuilder()
                      .setSerializerId(BYTES)
                      .setEnclosedMessage(ByteString.EMPTY));
      var ended =
          SystemMessage.newBuilder()
              .setType(SystemMessage.Type.DEATHWATCH_NOTIFICATION)
              .setDwNotificationData(
                  DeathWatchNotificationData.newBuilder()
                      .setActor(ref)
                      .setExistenceConfirmed(true)
                      .setAddressTerminated(true));

      assertThat(
              List.of(
                  refusal(TYPED_REFERENCES, "a", path.getBytes(UTF_8)),
                  refusal(MISCELLANEOUS, "G", ref.toByteArray()),
                  refusal(MISCELLANEOUS, "B", identity.build().toByteArray()),
                  refusal(SYSTEM_MESSAGES, "", watch(ref, usual)),
                  refusal(SYSTEM_MESSAGES, "", watch(usual, ref)),
                  refusal(SYSTEM_MESSAGES, "", ended.build().toByteArray())))
          .allMatch(refusal -> refusal.toString().contains("too long or too deep"));
    }
  }

  private static byte[] watch(
      ContainerFormats.ActorRef watcher, ContainerFormats.ActorRef watchee) {
    return SystemMessage.newBuilder()
        .setType(SystemMessage.Type.WATCH)
        .setWatchData(WatchData.newBuilder().setWatcher(watcher).setWatchee(watchee))
        .build()
        .toByteArray();
  }

  @Test
  void gossipDoesNotExpandWithoutALimit() throws IOException {
    ByteArrayOutputStream bomb = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(bomb)) {
      gzip.write(new byte[3 << 20]);
    }

    assertThat(refusal(CLUSTER, "W", bomb.toByteArray())).hasMessageContaining("expands too much");
  }

  @Test
  void peersDoNotControlActorsOrTables() {
    byte[] terminate =
        SystemMessage.newBuilder().setType(SystemMessage.Type.TERMINATE).build().toByteArray();

    assertThat(refusal(SYSTEM_MESSAGES, "", terminate)).hasMessageContaining("death watch");
    assertThat(refusal(MISCELLANEOUS, "P", new byte[0]))
        .hasMessageContaining("nodes do not send it");
    assertThat(refusal(ARTERY, "f", new byte[0])).hasMessageContaining("compression is off");
  }
}
