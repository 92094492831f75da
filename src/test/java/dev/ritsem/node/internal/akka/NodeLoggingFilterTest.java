package dev.ritsem.node.internal.akka;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import dev.ritsem.testing.ManualClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeLoggingFilterTest {
  private final ActorSystem system = ActorSystem.create("logging");
  private final ManualClock clock = new ManualClock(0);
  private final NodeLoggingFilter filter =
      new NodeLoggingFilter(system.settings(), system.eventStream(), clock);

  @AfterEach
  void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  @ParameterizedTest
  @ValueSource(strings = {"akka.remote.artery.Decoder", "akka.remote.artery.Deserializer"})
  void onlyReportsOfInvalidFramesAreLimited(String name) throws ClassNotFoundException {
    Class<?> reader = Class.forName(name);
    assertThat(filter.isErrorEnabled(reader, "source")).isTrue();

    assertThat(filter.isErrorEnabled(reader, "source")).isFalse();
    assertThat(filter.isWarningEnabled(reader, "source")).isFalse();
    assertThat(filter.isErrorEnabled(ActorSystem.class, "source")).isTrue();
    clock.advanceMs(NodeLoggingFilter.REPORT_INTERVAL.toMillis());
    assertThat(filter.isErrorEnabled(reader, "source")).isTrue();
  }
}
