package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.Reply;
import java.util.List;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.StateBatch;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** {@link WaitingParts} for a client that has gone. */
class AbandonedPartsTest {
  private final Client client = new Client();
  private final WaitingParts<Integer, PartitionResult> waiting =
      new WaitingParts<>(3, client, (short) 0, (partition, refusal) -> new PartitionResult());

  @Test
  void furtherPartsAreNeitherKeptNorCharged() {
    assertThat(waiting.keep(0, part()).stateBatches()).isNotEmpty();
    long held = client.heldBytes;

    client.hasGone = true;

    assertThat(waiting.keep(1, part()).stateBatches()).isEmpty();
    assertThat(waiting.keep(2, part()).stateBatches()).as("the last one").isEmpty();
    assertThat(client.heldBytes).isPositive().isEqualTo(held);
  }

  private static PartitionResult part() {
    return new PartitionResult().setStateBatches(List.of(new StateBatch()));
  }

  private static final class Client implements Reply {
    private boolean hasGone;
    private long heldBytes;

    @Override
    public boolean isAbandoned() {
      return hasGone;
    }

    @Override
    public void hold(long bytes) {
      heldBytes += bytes;
    }

    @Override
    public void send(ApiMessage response) {}

    @Override
    public void sendNothing() {}

    @Override
    public void closeConnection(String reason) {}
  }
}
