package dev.ritsem.broker.server;

import static dev.ritsem.broker.server.ArteryFrame.ARTERY;
import static dev.ritsem.broker.server.ArteryFrame.SELECTIONS;
import static dev.ritsem.broker.server.ArteryFrame.STRINGS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.Identify;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.protobufv3.internal.ByteString;
import akka.protobufv3.internal.MessageLite;
import akka.remote.ArteryControlFormats;
import akka.remote.ContainerFormats;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import dev.ritsem.broker.akkainternal.RemotingInternals;
import dev.ritsem.node.internal.akka.RemotingSystem;
import dev.ritsem.testing.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Akka's remoting survives the frames that pass {@link RemotingEnvelope}, before and after a
 * handshake: a message that follows them over the same link arrives.
 */
@Tag("pre-merge")
class RemotingEnvelopeFuzzTest {
  private static final int FRAMES = 2_000;

  /**
   * The origin of the last message. Each other origin may get quarantined, and is soon replaced.
   */
  private static final long WITNESS = 1;

  private static final List<String> PARTS =
      List.of(
          "/user",
          "/system",
          "/temp",
          "/remote",
          "/deadLetters",
          "/cluster",
          "/a",
          "/..",
          "/.",
          "/",
          "/*",
          "/$a",
          "/%2F",
          "/%",
          "#",
          "#1",
          "#-1",
          "#x",
          "#4294967296",
          "?",
          "@",
          ":",
          "[",
          " ");

  private record Message(int serializer, String manifest, byte[] bytes) {
    Message(int serializer, String manifest, MessageLite.Builder message) {
      this(serializer, manifest, message.build().toByteArray());
    }
  }

  private final RemotingSystem remoting = new RemotingSystem();
  private final ExtendedActorSystem system = (ExtendedActorSystem) remoting.get();
  private final Address self = Cluster.get(system).selfAddress();
  private long origin = WITNESS;

  @AfterEach
  void stop() {
    remoting.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLinkSurvives(boolean isControl) {
    Seeds.forEach(
        RemotingEnvelopeFuzzTest.class,
        20,
        seed -> {
          try (Socket link = new Socket()) {
            link.connect(RemotingInternals.boundAddress(system));
            fuzz(Seeds.random(seed), new BufferedOutputStream(link.getOutputStream()), isControl);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private void fuzz(Random random, OutputStream link, boolean isControl) throws IOException {
    link.write((isControl ? "AKKA\1" : "AKKA\2").getBytes(ISO_8859_1));
    int passed = 0;
    List<Message> messages = List.of();
    for (int i = 0; i < FRAMES; i++) {
      if (i % 100 == 0) {
        shakeHands(link, ++origin);
        messages = messages();
      }
      ByteBuf envelope = envelope(random, messages);
      if (RemotingEnvelope.fault(envelope, isControl).isEmpty()) {
        write(link, envelope);
        passed++;
      }
    }
    CompletableFuture<String> arrived = new CompletableFuture<>();
    String witness =
        Serialization.serializedActorPath(
            Adapter.toClassic(
                Adapter.spawn(
                    system,
                    Behaviors.<String>receiveMessage(text -> {
                      arrived.complete(text);
                      return Behaviors.stopped();
                    }),
                    "witness" + origin)));
    shakeHands(link, WITNESS);
    write(link, new ArteryFrame(WITNESS, STRINGS, "", witness, "").envelope(new byte[] {'!'}));
    link.flush();

    assertThat(arrived).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("!");
    assertThat(passed).isGreaterThan(FRAMES / 10);
  }

  private ByteBuf envelope(Random random, List<Message> messages) {
    Message message = pick(random, messages);
    ByteBuf envelope =
        new ArteryFrame(
                random.nextInt(4) == 0 ? -1 : origin,
                message.serializer,
                path(random),
                path(random),
                message.manifest)
            .envelope(message.bytes);
    int headerBytes = envelope.readableBytes() - message.bytes.length;
    return switch (random.nextInt(8)) {
      case 0 -> envelope.setByte(random.nextInt(headerBytes), random.nextInt());
      case 1 -> envelope.writerIndex(random.nextInt(envelope.writerIndex()));
      default -> envelope;
    };
  }

  private String path(Random random) {
    if (random.nextInt(4) == 0) {
      return "";
    }
    StringBuilder path =
        new StringBuilder(
            random.nextBoolean()
                ? self.toString()
                : pick(
                    random,
                    List.of("akka://ritsem", "akka://r@127.0.0.1:1", "akka://r@h", "akka://@:")));
    path.append(pick(random, PARTS.subList(0, 10)));
    for (int more = random.nextInt(3); more > 0; more--) {
      path.append(pick(random, PARTS));
    }
    return path.toString();
  }

  /** Valid messages, and empty ones for every serializer. */
  private List<Message> messages() {
    List<Message> messages = new ArrayList<>();
    for (Object value : List.of("text", 1L, new Identify(1))) {
      Serializer serializer = SerializationExtension.get(system).findSerializerFor(value);
      messages.add(
          new Message(
              serializer.identifier(),
              Serializers.manifestFor(serializer, value),
              serializer.toBinary(value)));
    }
    SerializationExtension.get(system)
        .serializerByIdentity()
        .foreach(one -> messages.add(new Message(one._2().identifier(), "", new byte[0])));
    for (Message enclosed : List.copyOf(messages)) {
      messages.add(new Message(SELECTIONS, "", selection(enclosed)));
      messages.add(new Message(ARTERY, "j", systemEnvelope(enclosed)));
    }
    var peer = unique(peer(origin), origin);
    var from = ArteryControlFormats.MessageWithAddress.newBuilder().setAddress(peer);
    var ack = ArteryControlFormats.SystemMessageDeliveryAck.newBuilder().setSeqNo(1).setFrom(peer);
    messages.addAll(
        List.of(
            new Message(
                ARTERY,
                "a",
                ArteryControlFormats.Quarantined.newBuilder().setFrom(peer).setTo(peer)),
            new Message(ARTERY, "b", from),
            new Message(ARTERY, "c", from),
            new Message(ARTERY, "d", handshake(origin)),
            new Message(ARTERY, "e", from),
            new Message(ARTERY, "k", ack),
            new Message(ARTERY, "l", ack),
            new Message(ARTERY, "m", new byte[0]),
            new Message(
                ARTERY, "n", ArteryControlFormats.ArteryHeartbeatRsp.newBuilder().setUid(1)),
            new Message(ARTERY, "o", new byte[0]),
            new Message(ARTERY, "p", new byte[0])));
    return messages;
  }

  private static MessageLite.Builder selection(Message enclosed) {
    return ContainerFormats.SelectionEnvelope.newBuilder()
        .setSerializerId(enclosed.serializer)
        .setMessageManifest(ByteString.copyFromUtf8(enclosed.manifest))
        .setEnclosedMessage(ByteString.copyFrom(enclosed.bytes));
  }

  private MessageLite.Builder systemEnvelope(Message enclosed) {
    return ArteryControlFormats.SystemMessageEnvelope.newBuilder()
        .setSerializerId(enclosed.serializer)
        .setMessageManifest(ByteString.copyFromUtf8(enclosed.manifest))
        .setMessage(ByteString.copyFrom(enclosed.bytes))
        .setSeqNo(1)
        .setAckReplyTo(unique(peer(origin), origin));
  }

  private void shakeHands(OutputStream link, long uid) throws IOException {
    write(
        link,
        new ArteryFrame(uid, ARTERY, "", "", "d").envelope(handshake(uid).build().toByteArray()));
  }

  private MessageLite.Builder handshake(long uid) {
    return ArteryControlFormats.HandshakeReq.newBuilder()
        .setFrom(unique(peer(uid), uid))
        .setTo(address(self));
  }

  /** Nothing listens there. */
  private static Address peer(long uid) {
    return new Address("akka", "peer" + uid, "127.0.0.1", 1);
  }

  private static ArteryControlFormats.UniqueAddress unique(Address address, long uid) {
    return ArteryControlFormats.UniqueAddress.newBuilder()
        .setAddress(address(address))
        .setUid(uid)
        .build();
  }

  private static ArteryControlFormats.Address address(Address address) {
    return ArteryControlFormats.Address.newBuilder()
        .setProtocol(address.protocol())
        .setSystem(address.system())
        .setHostname(address.getHost().orElseThrow())
        .setPort(address.getPort().orElseThrow())
        .build();
  }

  private static void write(OutputStream link, ByteBuf envelope) throws IOException {
    link.write(ByteBufUtil.getBytes(ArteryFrame.framed(envelope)));
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
