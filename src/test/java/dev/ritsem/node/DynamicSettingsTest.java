package dev.ritsem.node;

import static dev.ritsem.testing.Patience.await;
import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A running node takes the dynamic settings of the cluster's metadata. */
@RitsemTest
@Timeout(180)
class DynamicSettingsTest {
  private static final ConfigResource ALL_BROKERS =
      new ConfigResource(ConfigResource.Type.BROKER, "");

  @Test
  void theDefaultsOfTopicsHoldForTopicsThatExist(
      @BootstrapServers String servers, @TestTopic String topic) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", servers),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
      ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, new byte[10_000]);
      producer.send(record).get();

      alter(admin, "message.max.bytes", "5000");
      awaitAsserted(() ->
          assertThatThrownBy(() -> producer.send(record).get())
              .isInstanceOf(ExecutionException.class)
              .hasCauseInstanceOf(RecordTooLargeException.class));

      alter(admin, "message.max.bytes", null);
      awaitAsserted(() -> producer.send(record).get());
    }
  }

  @Test
  void theLimitsOfConnectionsHoldForNewOnes(@BootstrapServers String servers) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      alter(admin, "max.connections.per.ip.overrides", "127.0.0.1:1");
      await(() -> isClosedAtOnce(servers));

      // Over the connection that is open.
      alter(admin, "max.connections.per.ip.overrides", null);
      await(() -> !isClosedAtOnce(servers));
    }
  }

  private static boolean isClosedAtOnce(String servers) throws IOException {
    String port = servers.substring(servers.lastIndexOf(':') + 1);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port))) {
      socket.setSoTimeout(200);
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException open) {
      return false;
    }
  }

  /** Changes a setting of all brokers; null resets it. */
  private static void alter(Admin admin, String name, @Nullable String value) throws Exception {
    AlterConfigOp operation =
        new AlterConfigOp(new ConfigEntry(name, value), value == null ? OpType.DELETE : OpType.SET);
    admin.incrementalAlterConfigs(Map.of(ALL_BROKERS, List.of(operation))).all().get();
    Config now =
        Objects.requireNonNull(
            admin.describeConfigs(List.of(ALL_BROKERS)).all().get().get(ALL_BROKERS));
    assertThat(now.get(name) != null).as("%s is set", name).isEqualTo(value != null);
  }
}
