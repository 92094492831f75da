package dev.ritsem.client.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.wire.routing.ConfigRequests;
import java.util.Collections;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.junit.jupiter.api.Test;

class AdminRequestsTest {
  @Test
  void aTopicIsCreatedWithFewConfigs() {
    assertThat(creation(500).topics().find("rides").configs()).hasSize(500);
    assertThatThrownBy(() -> creation(501)).isInstanceOf(InvalidRequestException.class);
  }

  @Test
  void fewConfigsAreChangedAtOnce() {
    assertThat(change(500).resources().iterator().next().configs()).hasSize(500);
    assertThatThrownBy(() -> change(501)).isInstanceOf(InvalidRequestException.class);
  }

  private static CreateTopicsRequestData creation(int count) {
    Map<String, String> configs =
        IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> "name" + i, i -> ""));
    return new AdminRequests(1_000)
        .createTopic(new NewTopic("rides", 1, (short) 1).configs(configs));
  }

  private static IncrementalAlterConfigsRequestData change(int count) {
    return ConfigRequests.alter(
        Map.of(
            new ConfigResource(ConfigResource.Type.TOPIC, "rides"),
            Collections.nCopies(count, ConfigRequests.setOrDelete("name", ""))));
  }
}
