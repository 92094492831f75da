package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.testing.CollidingNames;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ManySubscriptionsTest {
  private static final int MEMBERS = 30_000;

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void subscriptionsWithEqualHashesAreNotComparedWithEachOther() {
    ConsumerGroupState state = ConsumerGroupState.NONE;
    for (int i = 0; i < MEMBERS; i++) {
      List<String> topics = List.of(CollidingNames.of(i, 249));
      state =
          state.apply(
              new ConsumerGroupMemberMetadata(
                  "g", "m" + i, null, null, "", "", topics, "", 1, null, null));
    }
    GroupSubscriptions subscriptions = new GroupSubscriptions(state, TopicsImage.EMPTY);

    assertThat(subscriptions.names()).hasSize(MEMBERS);
    assertThat(state.members()).allMatch(member -> subscriptions.topicIds(member).isEmpty());
  }
}
