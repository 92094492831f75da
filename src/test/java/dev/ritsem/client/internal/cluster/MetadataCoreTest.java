package dev.ritsem.client.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.BrokersUnavailableException;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;

class MetadataCoreTest {
  private static final long UNAVAILABLE_MAX_MS = 60_000;

  private final MetadataCore core =
      new MetadataCore(
          List.of(new BrokerAddress(BrokerAddress.UNKNOWN_ID, "localhost", 9092)),
          new MetadataLimits(300_000, 100, 1_000, UNAVAILABLE_MAX_MS, false),
          Seeds.random(1),
          0);

  /** What a stream does at each poll. */
  private OutgoingRequest request(long nowMs) {
    assertThat(core.unavailability(nowMs)).isNull();
    List<OutgoingRequest> sent = new ArrayList<>();
    core.poll(nowMs, sent::add);
    assertThat(sent).hasSize(1);
    return sent.get(0);
  }

  @Test
  void theSilenceOfAnIdleClientIsNotThatOfItsBrokers() {
    core.onResponse(request(0), new MetadataResponseData(), 0);
    long laterMs = 3_600_000;
    core.onFailure(request(laterMs), new DisconnectException("restarting"), laterMs + 1);

    assertThat(core.unavailability(laterMs + 1)).isNull();
    assertThat(core.unavailability(laterMs + UNAVAILABLE_MAX_MS))
        .isInstanceOf(BrokersUnavailableException.class)
        .hasMessageContaining("restarting");
  }
}
