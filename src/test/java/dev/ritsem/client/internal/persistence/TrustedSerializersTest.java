package dev.ritsem.client.internal.persistence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.serialization.SerializationExtension;
import java.util.List;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import scala.Option;

class TrustedSerializersTest {
  private static final ActorSystem SYSTEM = ActorSystem.create("shop");

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
    SYSTEM.getWhenTerminated().toCompletableFuture().join();
  }

  private static PayloadFormat trusting(String... names) {
    return new PayloadFormat(
        SerializationExtension.get(SYSTEM), new TrustedSerializers(SYSTEM, List.of(names)));
  }

  private static Headers choosing(String serializer, String manifest) {
    return new RecordHeaders()
        .add("akka.serializer", serializer.getBytes(UTF_8))
        .add("akka.manifest", manifest.getBytes(UTF_8));
  }

  @Test
  void aRecordCannotChooseTheSerializersOfRemoting() {
    byte[] config = "a = 1".getBytes(UTF_8);

    assertThatThrownBy(() -> trusting().payload("cart", config, choosing("16", "CF")))
        .hasMessageContaining("trusted-serializers");
    assertThat(trusting().payload("cart", config, choosing("20", ""))).isEqualTo("a = 1");
    assertThat(trusting("akka-misc").payload("cart", config, choosing("16", "CF"))).isNotNull();
  }

  @Test
  void whatCannotBeReadIsNotWritten() {
    assertThatThrownBy(() -> trusting().ofSnapshot(Option.apply("state"), Option.empty()))
        .hasMessageContaining("trusted-serializers");
  }

  @Test
  void anUnknownNameIsRefused() {
    assertThatThrownBy(() -> trusting("akka-mics")).hasMessageContaining("akka-mics");
  }
}
