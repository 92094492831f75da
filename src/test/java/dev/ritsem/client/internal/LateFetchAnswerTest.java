package dev.ritsem.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.dispatch.Futures;
import akka.stream.stage.AsyncCallback;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.RecordsSlice;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.TransportEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import scala.concurrent.Future;

/** Records that arrive when their stage has ended. */
class LateFetchAnswerTest {
  private static final BrokerAddress BROKER = new BrokerAddress(1, "localhost", 9092);

  private final List<Thread> releasedOn = new ArrayList<>();

  /** Notes who releases it. */
  private final class Slice implements RecordsSlice {
    @Override
    public boolean isInMemory() {
      return false;
    }

    @Override
    public int sizeInBytes() {
      return 0;
    }

    @Override
    public long transferTo(WritableByteChannel channel, long position) throws IOException {
      return RecordsSlice.EMPTY.transferTo(channel, position);
    }

    @Override
    public ByteBuffer toByteBuffer() throws IOException {
      return RecordsSlice.EMPTY.toByteBuffer();
    }

    @Override
    public void copyTo(ByteBuffer target, int from) {}

    @Override
    public RecordsSlice first(int bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void release() {
      releasedOn.add(Thread.currentThread());
    }
  }

  /** Fetches once. */
  private static final class Fetching implements ClientCore {
    @Override
    public void poll(long nowMs, Consumer<OutgoingRequest> out) {
      out.accept(
          new OutgoingRequest(
              BROKER, ConnectionPurpose.LONG_POLL, ApiKeys.FETCH, new FetchRequestData(), this));
    }

    @Override
    public long wakeAtMs() {
      return Long.MAX_VALUE;
    }

    @Override
    public void onResponse(OutgoingRequest request, ApiMessage answer, long nowMs) {
      throw new AssertionError("the stage has ended");
    }

    @Override
    public void onFailure(OutgoingRequest request, Throwable failure, long nowMs) {
      throw new AssertionError("the stage has ended");
    }
  }

  private final class Answering implements Transport {
    @Override
    public CompletionStage<ApiMessage> send(
        BrokerAddress broker,
        ConnectionPurpose purpose,
        ApiKeys api,
        ApiMessage request,
        short highestVersion) {
      PartitionData records = new PartitionData().setRecords(new WireRecords(new Slice()));
      return CompletableFuture.completedFuture(
          new FetchResponseData()
              .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(records)))));
    }

    @Override
    public List<BrokerAddress> bootstrap() {
      return List.of();
    }

    @Override
    public void listen(Consumer<TransportEvent> listener) {}

    @Override
    public CompletionStage<Void> close() {
      return CompletableFuture.completedFuture(null);
    }
  }

  private static final class Ended implements AsyncCallback<CorePump.Signal> {
    @Override
    public void invoke(CorePump.Signal signal) {}

    @Override
    public Future<Done> invokeWithFeedback(CorePump.Signal signal) {
      return Futures.failed(new IllegalStateException("the stage has ended"));
    }
  }

  /** A separate thread for each response would cost more than the response. */
  @Test
  void areReleasedImmediatelyOnTheSameThread() throws Exception {
    ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    try {
      new CorePump<>(new Fetching(), new Answering(), new ManualClock(1_000), timers, new Ended())
          .poll();

      assertThat(releasedOn).containsExactly(Thread.currentThread());
    } finally {
      timers.shutdownNow();
    }
  }
}
