package dev.ritsem.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharePartitionKeyTest {
  @Test
  void aGroupIdMayHaveColons() {
    SharePartitionKey key = new SharePartitionKey("team:workers", new TopicId(1, 2), 3);

    assertThat(SharePartitionKey.parse(key.text())).isEqualTo(key);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "group",
        "group:1",
        ":AAAAAAAAAAEAAAAAAAAAAg:0",
        "group:AAAAAAAAAAEAAAAAAAAAAg:",
        "group:AAAAAAAAAAEAAAAAAAAAAg:-1",
        "group:short:0"
      })
  void otherTextsAreNoKeys(String text) {
    assertThat(SharePartitionKey.isValid(text)).isFalse();
  }
}
