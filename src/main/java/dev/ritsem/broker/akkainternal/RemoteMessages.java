package dev.ritsem.broker.akkainternal;

import akka.cluster.GossipEnvelope;
import akka.cluster.protobuf.msg.ClusterMessages;
import akka.remote.ArteryControlFormats;
import akka.remote.ContainerFormats;
import akka.remote.SystemMessageFormats.SystemMessage;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;
import java.util.zip.GZIPInputStream;

/**
 * Which of Akka's messages a node accepts from the network. Each method is for one of Akka's
 * serializers, runs before it, and throws if the message is refused.
 */
public final class RemoteMessages {
  /** The longest escaped host name has 1,020 characters, and the name of a replica 260. */
  public static final int PATH_BYTES_MAX = 2_048;

  public static final int PATH_DEPTH_MAX = 32;

  /** Identify and its response, Option, ActorRef, heartbeats of remote watches, Done, addresses. */
  private static final Set<String> MISCELLANEOUS =
      Set.of("A", "B", "C", "G", "RWHB", "RWHR", "DONE", "AD", "UD");

  /** Join, Leave, Down, InitJoinNack, ExitingConfirmed, GossipStatus, and heartbeats. */
  private static final Set<String> PLAIN_MEMBERSHIP =
      Set.of(
          "J",
          "L",
          "D",
          "IJN",
          "EC",
          "GS",
          "HB",
          "HBR",
          "akka.cluster.ClusterHeartbeatSender$Heartbeat",
          "akka.cluster.ClusterHeartbeatSender$HeartbeatRsp");

  private static final Set<String> COMPRESSION_TABLES = Set.of("f", "g", "h", "i");

  private static final Set<SystemMessage.Type> DEATH_WATCH =
      EnumSet.of(
          SystemMessage.Type.WATCH,
          SystemMessage.Type.UNWATCH,
          SystemMessage.Type.DEATHWATCH_NOTIFICATION);

  /** The gossip of a thousand members takes a fraction of it. */
  private static final int GOSSIP_BYTES_MAX = 2 << 20;

  /** A joining node sends a handful of settings. */
  private static final int CONFIG_OBJECTS_MAX = 100;

  /** It cannot be replaced, and Akka loads its manifest as a class. */
  private static final int NULL_SERIALIZER = 0;

  private RemoteMessages() {}

  /** Not, for example, configurations, exceptions, routers or PoisonPill. */
  public static void checkMiscellaneous(byte[] bytes, String manifest) throws IOException {
    require(MISCELLANEOUS.contains(manifest), "nodes do not send it");
    switch (manifest) {
      case "A" ->
          checkEnclosed(
              ContainerFormats.Identify.parseFrom(bytes).getMessageId().getSerializerId());
      case "B" -> {
        var identity = ContainerFormats.ActorIdentity.parseFrom(bytes);
        checkEnclosed(identity.getCorrelationId().getSerializerId());
        checkPath(identity.getRef().getPath());
      }
      case "G" -> checkPath(ContainerFormats.ActorRef.parseFrom(bytes).getPath());
      case "C" -> {
        // None has no bytes.
        if (bytes.length > 0) {
          checkEnclosed(ContainerFormats.Option.parseFrom(bytes).getValue().getSerializerId());
        }
      }
      default -> {}
    }
  }

  /** A message to an actor selection. */
  public static void checkSelection(byte[] bytes, String manifest) throws IOException {
    checkEnclosed(ContainerFormats.SelectionEnvelope.parseFrom(bytes).getSerializerId());
  }

  /** The protocol of the transport itself. */
  public static void checkArtery(byte[] bytes, String manifest) throws IOException {
    require(!COMPRESSION_TABLES.contains(manifest), "compression is off");
    if (manifest.equals("j")) {
      checkEnclosed(ArteryControlFormats.SystemMessageEnvelope.parseFrom(bytes).getSerializerId());
    }
  }

  private static void checkEnclosed(int serializer) throws IOException {
    require(serializer != NULL_SERIALIZER, "it encloses null");
  }

  /** Other nodes may watch actors, but not stop, suspend or restart them. */
  public static void checkSystem(byte[] bytes, String manifest) throws IOException {
    SystemMessage message = SystemMessage.parseFrom(bytes);
    require(DEATH_WATCH.contains(message.getType()), "it is no part of a death watch");
    checkPath(message.getWatchData().getWatcher().getPath());
    checkPath(message.getWatchData().getWatchee().getPath());
    checkPath(message.getDwNotificationData().getActor().getPath());
  }

  /** A typed actor reference. */
  public static void checkReference(byte[] bytes, String manifest) throws IOException {
    checkPath(new String(bytes, StandardCharsets.UTF_8));
  }

  /** Akka caches a thousand resolved paths for each thread, whatever their size. */
  public static void checkPath(String path) throws IOException {
    // Two slashes follow the protocol.
    require(
        path.length() <= PATH_BYTES_MAX
            && path.chars().filter(one -> one == '/').count() <= 2 + PATH_DEPTH_MAX,
        "an actor path is too long or too deep");
  }

  /** Membership. */
  public static void checkCluster(byte[] bytes, String manifest) throws IOException {
    switch (manifest) {
      case "IJ" -> checkConfig(ClusterMessages.InitJoin.parseFrom(bytes).getCurrentConfig());
      case "IJA" ->
          checkConfig(
              ClusterMessages.InitJoinAck.parseFrom(bytes).getConfigCheck().getClusterConfig());
      case "W" -> checkGossip(new ByteArrayInputStream(bytes));
      case "GE" ->
          checkGossip(
              ClusterMessages.GossipEnvelope.parseFrom(bytes).getSerializedGossip().newInput());
      default -> require(PLAIN_MEMBERSHIP.contains(manifest), "nodes do not send it");
    }
  }

  /** Akka parses the text as HOCON, whose includes read files and URLs. JSON has none. */
  private static void checkConfig(String text) throws IOException {
    require(
        text.chars().filter(one -> one == '{' || one == '[').count() <= CONFIG_OBJECTS_MAX,
        "its configuration has too many objects");
    if (!text.isEmpty()) {
      ConfigFactory.parseString(text, ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON));
    }
  }

  private static void checkGossip(InputStream compressed) throws IOException {
    try (InputStream gossip = new GZIPInputStream(compressed)) {
      require(gossip.readNBytes(GOSSIP_BYTES_MAX).length < GOSSIP_BYTES_MAX, "it expands too much");
    }
  }

  /** Parses what Akka would parse later, in an actor whose failure ends the membership. */
  public static void finishParsing(Object message) {
    if (message instanceof GossipEnvelope envelope) {
      envelope.gossip();
    }
  }

  private static void require(boolean isAccepted, String otherwise) throws IOException {
    if (!isAccepted) {
      throw new IOException(otherwise);
    }
  }
}
