package dev.ritsem.client;

import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.client.internal.transport.TransportConnector;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.TransportEvent;
import dev.ritsem.wire.transport.TransportOptions;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKeyCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Hides the finalised features of a cluster, as if {@code transaction.version} were not raised. */
record FirstProtocolConnector(TransportConnector inner) implements TransportConnector {
  @Override
  public Transport open(TransportOptions options) {
    return new Hiding(inner.open(options));
  }

  private record Hiding(Transport inner) implements Transport {
    @Override
    public CompletionStage<ApiMessage> send(
        BrokerAddress broker,
        ConnectionPurpose purpose,
        ApiKeys api,
        ApiMessage request,
        short highestVersion) {
      return inner
          .send(broker, purpose, api, request, highestVersion)
          .thenApply(
              answer -> answer instanceof ApiVersionsResponseData all ? without(all) : answer);
    }

    private static ApiMessage without(ApiVersionsResponseData all) {
      return all.duplicate().setFinalizedFeatures(new FinalizedFeatureKeyCollection());
    }

    @Override
    public List<BrokerAddress> bootstrap() {
      return inner.bootstrap();
    }

    @Override
    public void listen(Consumer<TransportEvent> listener) {
      inner.listen(listener);
    }

    @Override
    public CompletionStage<Void> close() {
      return inner.close();
    }
  }
}
