package dev.ritsem.node.internal.akka;

import static org.assertj.core.api.Assertions.assertThat;

import akka.protobufv3.internal.ByteString;
import akka.protobufv3.internal.MessageLite;
import akka.remote.ArteryControlFormats;
import akka.remote.ContainerFormats;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

/** A class loader keeps each name that it is asked for, so no manifest of a peer may reach one. */
class ManifestsTest {
  private static final int SELECTIONS = 6;
  private static final int MISCELLANEOUS = 16;
  private static final int ARTERY = 17;

  private final Set<String> loaded = ConcurrentHashMap.newKeySet();
  private final RemotingSystem system =
      new RemotingSystem(
          new ClassLoader(ManifestsTest.class.getClassLoader()) {
            @Override
            public Class<?> loadClass(String name) throws ClassNotFoundException {
              loaded.add(name);
              return super.loadClass(name);
            }
          });

  private final Serialization serialization = SerializationExtension.get(system.get());
  private final Collection<Serializer> serializers =
      CollectionConverters.asJava(serialization.serializerByIdentity()).values();

  @AfterEach
  void stop() {
    system.close();
  }

  /** Akka's serializer of null cannot be replaced. The port refuses its frames. */
  @Test
  void noSerializerLoadsItsManifest() {
    for (Serializer one : serializers) {
      serialization.deserialize(new byte[0], one.identifier(), "outer" + one.identifier());
    }

    assertThat(loaded).filteredOn(name -> name.startsWith("outer")).containsExactly("outer0");
  }

  @Test
  void noSerializerLoadsTheManifestOfAnEnclosedMessage() {
    for (Serializer one : serializers) {
      int id = one.identifier();
      ByteString manifest = ByteString.copyFromUtf8("inner" + id);
      var payload =
          ContainerFormats.Payload.newBuilder()
              .setSerializerId(id)
              .setMessageManifest(manifest)
              .setEnclosedMessage(ByteString.EMPTY);
      var address =
          ArteryControlFormats.Address.newBuilder()
              .setProtocol("akka")
              .setSystem("ritsem")
              .setHostname("host")
              .setPort(1);

      read(MISCELLANEOUS, "A", ContainerFormats.Identify.newBuilder().setMessageId(payload));
      read(
          MISCELLANEOUS,
          "B",
          ContainerFormats.ActorIdentity.newBuilder().setCorrelationId(payload));
      read(MISCELLANEOUS, "C", ContainerFormats.Option.newBuilder().setValue(payload));
      read(
          SELECTIONS,
          "",
          ContainerFormats.SelectionEnvelope.newBuilder()
              .setSerializerId(id)
              .setMessageManifest(manifest)
              .setEnclosedMessage(ByteString.EMPTY));
      read(
          ARTERY,
          "j",
          ArteryControlFormats.SystemMessageEnvelope.newBuilder()
              .setSerializerId(id)
              .setMessageManifest(manifest)
              .setMessage(ByteString.EMPTY)
              .setSeqNo(1)
              .setAckReplyTo(
                  ArteryControlFormats.UniqueAddress.newBuilder().setAddress(address).setUid(1)));
    }

    assertThat(loaded).filteredOn(name -> name.startsWith("inner")).isEmpty();
  }

  private void read(int serializer, String manifest, MessageLite.Builder message) {
    serialization.deserialize(message.build().toByteArray(), serializer, manifest);
  }
}
