package dev.ritsem.broker.server;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.server.quota.ClientQuotas;
import dev.ritsem.broker.server.quota.QuotaSettings;
import dev.ritsem.testing.ManualClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ThrottledConnectionTest {
  private static final int VERSION = 12;

  @Test
  void theResponseIsSentImmediatelyAndTheNextRequestIsHandledAfterTheThrottleTime()
      throws Exception {
    ManualClock clock = new ManualClock(1_000_000);
    ClientQuotas quotas = onePercentOfTime(clock);
    ConcurrentLinkedQueue<Long> handledNanos = new ConcurrentLinkedQueue<>();
    HeldHandler<MetadataRequestData> handler =
        HeldHandler.answering(
            ApiKeys.METADATA,
            (request, reply) -> {
              handledNanos.add(System.nanoTime());
              clock.advanceMs(103);
              reply.send(new MetadataResponseData());
            });
    try (ServerFixture fixture = ServerFixture.starting();
        RawClient client = fixture.connect()) {
      fixture.server.serve(
          new RequestDispatcher(Map.of(handler.api(), handler), RequestServices.NONE.with(quotas)));
      client.send(ApiKeys.METADATA, VERSION, new MetadataRequestData());
      client.send(ApiKeys.METADATA, VERSION, new MetadataRequestData());

      for (int expectedMs : List.of(300, 1_000)) {
        MetadataResponseData response =
            (MetadataResponseData) client.receive(ApiKeys.METADATA, VERSION).body();
        assertThat(response.throttleTimeMs()).isEqualTo(expectedMs);
      }
      long first = handledNanos.remove();
      assertThat(TimeUnit.NANOSECONDS.toMillis(handledNanos.remove() - first))
          .isGreaterThanOrEqualTo(300);
    }
  }

  @Test
  void aResponseThatIsCreatedAfterAnEarlierOneCountsTowardsTheQuota() throws Exception {
    ManualClock clock = new ManualClock(1_000_000);
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture = ServerFixture.starting();
        RawClient client = fixture.connect()) {
      fixture.server.serve(
          new RequestDispatcher(
              Map.of(handler.api(), handler), RequestServices.NONE.with(onePercentOfTime(clock))));
      client.send(ApiKeys.METADATA, VERSION, new MetadataRequestData());
      client.send(ApiKeys.METADATA, VERSION, new MetadataRequestData());
      Reply first = handler.next().reply();
      Reply second = handler.next().reply();

      second.sendLazily(() -> {
        clock.advanceMs(103);
        return new MetadataResponseData();
      });
      first.send(new MetadataResponseData());

      // At 1%, 103 ms of work need 10,300 ms. The window has grown to 10,103 ms meanwhile.
      for (int expectedMs : List.of(0, 197)) {
        MetadataResponseData response =
            (MetadataResponseData) client.receive(ApiKeys.METADATA, VERSION).body();
        assertThat(response.throttleTimeMs()).isEqualTo(expectedMs);
      }
    }
  }

  private static ClientQuotas onePercentOfTime(ManualClock clock) {
    ClientQuotas quotas = new ClientQuotas(new QuotaSettings(11, 1), new Metrics(), clock, null);
    ClientQuotasChanged onePercent =
        new ClientQuotasChanged(
            new QuotaEntity("ANONYMOUS", null, null), Map.of("request_percentage", 1.0), List.of());
    quotas.update(ClientQuotasImage.of(ClusterImage.EMPTY.apply(onePercent)));
    return quotas;
  }

  private static ClientQuotas ofConnections(QuotaSettings settings, double perSecond) {
    ClientQuotas quotas = new ClientQuotas(settings, new Metrics(), new ManualClock(1_000), null);
    ClientQuotasChanged change =
        new ClientQuotasChanged(
            new QuotaEntity(null, null, "127.0.0.1"),
            Map.of("connection_creation_rate", perSecond),
            List.of());
    quotas.connections().update(ClientQuotasImage.of(ClusterImage.EMPTY.apply(change)));
    return quotas;
  }

  /** It uses a file of the process. */
  @Test
  void aConnectionThatIsHeldCountsToo() throws Exception {
    try (ServerFixture fixture = ServerFixture.starting()) {
      ClientQuotas quotas = ofConnections(new QuotaSettings(2, 60), 0.02);
      fixture.server.serve(new RequestDispatcher(Map.of(), RequestServices.NONE.with(quotas)));
      try (RawClient served = fixture.connect();
          RawClient held = fixture.connect()) {
        assertThat(served).isNotSameAs(held);
        await("both count", () -> fixture.server.connectionCount() == 2);
      }
    }
  }

  @Test
  void heldConnectionsStayWithinTheDefaultCap() throws Exception {
    try (ServerFixture fixture = ServerFixture.starting()) {
      fixture.limitToSlots(1);
      ClientQuotas quotas = ofConnections(new QuotaSettings(2, 3_600), 0.000_001);
      fixture.server.serve(new RequestDispatcher(Map.of(), RequestServices.NONE.with(quotas)));
      try (RawClient oldest = fixture.connect()) {
        await("it is held", () -> fixture.server.connectionCount() == 1);
        try (RawClient second = fixture.connect();
            RawClient third = fixture.connect()) {
          assertThat(second).isNotSameAs(third);
          assertThat(oldest.isClosedByServer()).isTrue();
        }
      }
    }
  }

  @Test
  @Tag("pre-merge")
  void aConnectionOfAnAddressOverItsQuotaIsClosed() throws Exception {
    ClientQuotas quotas = ofConnections(new QuotaSettings(2, 1), 1);
    HeldHandler<MetadataRequestData> handler =
        HeldHandler.answering(
            ApiKeys.METADATA, (request, reply) -> reply.send(new MetadataResponseData()));
    try (ServerFixture fixture = ServerFixture.starting()) {
      fixture.server.serve(
          new RequestDispatcher(Map.of(handler.api(), handler), RequestServices.NONE.with(quotas)));
      try (RawClient first = fixture.connect()) {
        first.ask(ApiKeys.METADATA, VERSION, new MetadataRequestData());
        try (RawClient second = fixture.connect()) {
          assertThat(second.isClosedByServer()).isTrue();
        }
        first.ask(ApiKeys.METADATA, VERSION, new MetadataRequestData());
      }
    }
  }
}
