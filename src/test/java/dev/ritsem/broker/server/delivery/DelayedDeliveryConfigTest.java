package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.testkit.StartedNode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;

class DelayedDeliveryConfigTest {
  @Test
  void delayTopicsCannotBeChained() {
    try (StartedNode node = StartedNode.with();
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      NewTopic chained =
          new NewTopic("pay.delayed", 1, (short) 1)
              .configs(Map.of(TopicSettings.DELAYED_DELIVERY.name(), "true"));

      assertThatThrownBy(() -> admin.createTopics(List.of(chained)).all().get())
          .hasMessageContaining("not allowed for the delay topic pay.delayed");
    }
  }
}
