package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("pre-merge")
@Timeout(60)
class ClusterReaderTest {
  private static final int NODE = 1;

  private CompletableFuture<ApiMessage> response = new CompletableFuture<>();

  private final ClusterReader reader =
      new ClusterReader(
          (broker, api, request, version) -> response, new BrokerId(NODE), Runnable::run);

  @Test
  void aBrokerThatStandsStillIsWaitedForOnce() {
    long begin = System.nanoTime();
    for (int i = 0; i < 10; i++) {
      assertThatThrownBy(this::settings)
          .isInstanceOf(CompletionException.class)
          .hasCauseInstanceOf(TimeoutException.class);
    }
    assertThat(Duration.ofNanos(System.nanoTime() - begin))
        .as("ten requests of one command")
        .isLessThan(Duration.ofSeconds(15));
  }

  @Test
  void aBrokerThatRespondsAgainGetsItsTimeBack() {
    assertThatThrownBy(this::settings).isInstanceOf(CompletionException.class);
    response.complete(new DescribeConfigsResponseData());

    response =
        new CompletableFuture<ApiMessage>()
            .completeOnTimeout(new DescribeConfigsResponseData(), 600, TimeUnit.MILLISECONDS);

    assertThat(settings()).isEmpty();
  }

  private Map<String, String> settings() {
    return reader.settings(NODE).toCompletableFuture().join();
  }
}
