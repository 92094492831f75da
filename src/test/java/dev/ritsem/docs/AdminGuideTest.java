package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.Admin;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.admin.Health;
import dev.ritsem.client.admin.RestartCheck;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The snippet of docs/guides/develop/admin.md. */
@RitsemTest
@Timeout(120)
class AdminGuideTest {
  @Test
  void createsATopicAndChecksARestart(@BootstrapServers String servers) {
    RestartCheck restart;
    try (Admin admin = Admin.create(AdminSettings.create(Map.of("bootstrap.servers", servers)))) {
      admin.createTopic(new NewTopic("orders", 3, (short) 1)).toCompletableFuture().join();

      Health health = admin.describeHealth().toCompletableFuture().join();
      restart = health.nodes().get(0).restart();
    }

    assertThat(restart.allowed()).as("the only node may restart").isFalse();
    assertThat(restart.isOutageInevitable()).isTrue();
  }
}
