package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.junit.jupiter.api.Test;

/** When the rate that all topics share ends with the limit of one. */
class CopyThrottleTest {
  private final OneBroker broker = new OneBroker();

  CopyThrottleTest() {
    broker.visibleTopics.addAll(List.of("moved", "other"));
    broker.storedTopics.addAll(broker.visibleTopics);
  }

  private boolean rateEnds() {
    new CopyThrottle(broker.reader).set(List.of("moved"), 0).toCompletableFuture().join();
    assertThat(broker.altered).anyMatch(one -> one.resourceName().equals("moved"));
    return broker.altered.stream()
        .anyMatch(one -> one.resourceType() == ConfigResource.Type.BROKER.id());
  }

  private void otherTopicLimits(String replicas) {
    broker.configs.add(
        new DescribeConfigsResult()
            .setConfigs(List.of(new DescribeConfigsResourceResult().setValue(replicas))));
  }

  private void otherTopicFails(ErrorCode error) {
    broker.configs.add(new DescribeConfigsResult().setErrorCode(error.code()));
  }

  @Test
  void theRateEndsWithTheLastLimit() {
    otherTopicLimits("");
    assertThat(rateEnds()).isTrue();
  }

  @Test
  void aTopicThatWasJustDeletedDoesNotKeepTheRate() {
    otherTopicFails(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(rateEnds()).isTrue();
  }

  @Test
  void theRateStaysWhileAnotherTopicIsLimited() {
    otherTopicLimits("*");
    assertThat(rateEnds()).isFalse();
  }

  @Test
  void theRateStaysIfTheConfigsOfATopicAreNotKnown() {
    otherTopicFails(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    assertThat(rateEnds()).isFalse();
  }

  @Test
  void theRateStaysIfATopicIsHidden() {
    broker.storedTopics.add("secret");
    assertThat(rateEnds()).isFalse();
  }

  @Test
  void theRateStaysIfItIsNotKnownWhetherATopicIsHidden() {
    broker.directoriesError = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    assertThat(rateEnds()).isFalse();
  }
}
