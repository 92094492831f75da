package dev.ritsem.broker.server.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.metrics.MetricsObserver;
import dev.ritsem.testing.CollidingNames;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.protocol.ResponseEncoder;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ConnectionQuotaTest {
  private final ManualClock clock = new ManualClock(1_000_000);
  private final Metrics metrics = new Metrics();
  private final ClientQuotas quotas =
      new ClientQuotas(new QuotaSettings(11, 1), metrics, clock, null);
  private ClusterImage image = ClusterImage.EMPTY;

  @Test
  @Tag("pre-merge")
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void clientIdsWithEqualHashesAreFoundQuickly() {
    set(new QuotaEntity(null, QuotaEntity.DEFAULT, null), "producer_byte_rate", 1_000);
    ConnectionQuota connection = connection("ada");

    for (int round = 0; round < 30; round++) {
      for (int i = 0; i < RateQuota.USAGES_MAX; i++) {
        String clientId = CollidingNames.of(i, 32);
        assertThat(
                connection.charge(
                    ApiKeys.PRODUCE, (short) 12, clientId, 1, new ProduceResponseData()))
            .isZero();
      }
      quotas.sample();
    }
  }

  @Test
  void theQuotasInUseTakeASmallPartOfTheHeap() {
    set(QuotaEntity.DEFAULT, "producer_byte_rate", 1_000);
    Set<MetricName> shown = new HashSet<>();
    metrics.observe(
        new MetricsObserver() {
          @Override
          public void added(MetricName name, Kind kind, Supplier<? extends Number> value) {
            if (name.attribute().equals("byte-rate")) {
              shown.add(name);
            }
          }

          @Override
          public void removed(MetricName name) {}
        });

    for (int i = 0; i < 10_000; i++) {
      assertThat(produce(connection("user-" + i), 1)).isZero();
    }
    quotas.sample();

    assertThat(shown.size() * 4_000L).isBetween(1L, OperationLimit.METRICS_OF_CLIENTS.bytes());
  }

  @Test
  void aPluginCannotKeepALongClientIdInItsTags() {
    ClientQuotaCallback byClientId =
        (ClientQuotaCallback)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClientQuotaCallback.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "quotaMetricTags" -> Map.of("client-id", arguments[2]);
                      case "quotaLimit" -> 1.0;
                      default -> false;
                    });
    ClientLimits limits =
        Objects.requireNonNull(new QuotaPlugin(byClientId).update(image).get(QuotaType.PRODUCE));

    ClientLimits.Limit found = limits.find(KafkaPrincipal.ANONYMOUS, "x".repeat(32_000));

    assertThat(Objects.requireNonNull(found).tags().get("client-id")).hasSize(255);
  }

  @Test
  void anIdleConnectionDoesNotKeepReplacedQuotas() {
    set("alice", "producer_byte_rate", 1_000);
    ConnectionQuota alice = connection("alice");
    produce(alice, 1);
    WeakReference<ClientLimits> old = new WeakReference<>(quotas.of(QuotaType.PRODUCE).limits());

    set("bob", "producer_byte_rate", 1_000);
    System.gc();

    assertThat(old.refersTo(null)).isTrue();
    assertThat(produce(alice, 9_999))
        .as("it has counted")
        .isEqualTo(produce(connection("bob"), 10_000));
  }

  @Test
  void longUserNamesHaveShortTagsThatDiffer() {
    set(QuotaEntity.DEFAULT, "producer_byte_rate", 1_000);
    ClientLimits limits = quotas.of(QuotaType.PRODUCE).limits();

    assertThat(
            Stream.of("a", "b")
                .map(last -> new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "€".repeat(200) + last))
                .map(user -> Objects.requireNonNull(limits.find(user, "app")).tags().get("user")))
        .doesNotHaveDuplicates()
        .allMatch(tag -> tag.length() <= 255);
  }

  @Test
  void aConnectionDoesNotKeepALongClientId() {
    set("alice", "producer_byte_rate", 1_000);
    ConnectionQuota alice = connection("alice");
    WeakReference<String> clientId = produceWithALongClientId(alice);

    System.gc();

    assertThat(clientId.refersTo(null)).isTrue();
    assertThat(produce(alice, 10_000)).as("it has counted").isEqualTo(10_000);
  }

  private static WeakReference<String> produceWithALongClientId(ConnectionQuota connection) {
    String clientId = "x".repeat(32_000);
    assertThat(connection.charge(ApiKeys.PRODUCE, (short) 12, clientId, 10_000, null)).isZero();
    return new WeakReference<>(clientId);
  }

  @Test
  void aProducerAboveItsQuotaIsThrottled() {
    set("alice", "producer_byte_rate", 1_000);
    ConnectionQuota alice = connection("alice");

    assertThat(produce(alice, 10_000)).isZero();
    assertThat(produce(alice, 10_000)).isEqualTo(10_000);
    clock.advanceMs(11_000);
    assertThat(produce(alice, 10_000)).as("after the window").isZero();
  }

  @Test
  void onlyCallsThatReadRecordsAreThrottledByTheFetchQuota() {
    set("alice", "consumer_byte_rate", 1_000);
    ConnectionQuota alice = connection("alice");

    alice.addFetchedByCall("app", 20_000);

    assertThat(alice.charge(ApiKeys.ENVELOPE, (short) 0, "app", 1, new EnvelopeResponseData()))
        .isEqualTo(10_000);
    assertThat(alice.charge(ApiKeys.ENVELOPE, (short) 0, "app", 1, new EnvelopeResponseData()))
        .isZero();
  }

  @Test
  void onlyABrokerHasNoQuota() {
    set("alice", "producer_byte_rate", 1_000);
    KafkaPrincipal alice = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice");
    ConnectionQuota trusted = new ConnectionQuota(quotas, alice, () -> true);

    assertThat(trusted.charge(ApiKeys.PRODUCE, (short) 12, "broker-1", 1_000_000, null)).isZero();
    assertThat(produce(trusted, 20_000)).isPositive();
    assertThat(connection("alice").charge(ApiKeys.PRODUCE, (short) 12, "broker-1", 1, null))
        .isPositive();
  }

  @Test
  void connectionsOfAUserShareItsQuotaAndOthersDoNot() {
    set("alice", "producer_byte_rate", 1_000);

    assertThat(produce(connection("alice"), 10_000)).isZero();
    assertThat(produce(connection("alice"), 5_000)).isEqualTo(5_000);
    assertThat(produce(connection("bob"), 1_000_000)).isZero();
  }

  @Test
  void aChangedQuotaCountsFromTheNextRequestOn() {
    set("alice", "producer_byte_rate", 1_000);
    ConnectionQuota alice = connection("alice");
    assertThat(produce(alice, 20_000)).isEqualTo(10_000);

    set("alice", "producer_byte_rate", 2_000);

    assertThat(produce(alice, 0)).isZero();
    assertThat(produce(alice, 2_000)).isEqualTo(1_000);
  }

  @Test
  void aThrottledFetchGetsAnEmptyResponseWithoutCost() {
    set("alice", "consumer_byte_rate", 1_000);
    ConnectionQuota alice = connection("alice");

    assertThat(alice.fetchBytesMax("app")).isEqualTo(10_000);
    assertThat(alice.chargeFetch("app", 10_000)).isZero();
    assertThat(alice.chargeFetch("app", 1_000)).isEqualTo(1_000);
    assertThat(alice.chargeFetch("app", 1_000)).as("the first did not count").isEqualTo(1_000);
  }

  /**
   * A batch cannot be split: its consumer gets it and waits afterwards, otherwise it would wait
   * without end.
   */
  @Test
  void aBatchAboveTheQuotaIsSentIfNothingElseWas() {
    set("alice", "consumer_byte_rate", 1_000);
    ConnectionQuota alice = connection("alice");
    FetchResponseData response = new FetchResponseData();

    assertThat(alice.chargeFetch("app", 20_000)).isZero();
    assertThat(charge(alice, ApiKeys.FETCH, response)).isEqualTo(10_000);
    assertThat(alice.chargeFetch("app", 20_000)).isPositive();
    clock.advanceMs(11_000);
    assertThat(alice.chargeFetch("app", 20_000)).isZero();
  }

  @Test
  void recordsOfAShareGroupAreSentAndCountInFull() {
    set("alice", "consumer_byte_rate", 1_000);
    ConnectionQuota alice = connection("alice");
    ShareFetchResponseData response = new ShareFetchResponseData();

    alice.addFetched("app", 10_000);
    assertThat(charge(alice, ApiKeys.SHARE_FETCH, response)).isZero();
    for (int times = 1; times <= 2; times++) {
      alice.addFetched("app", 10_000);
      assertThat(charge(alice, ApiKeys.SHARE_FETCH, response)).isEqualTo(10_000 * times);
    }
    assertThat(response.throttleTimeMs()).isEqualTo(20_000);
  }

  @Test
  void requestTimeIsChargedWithItsResponseAndThrottlesForAtMostASample() {
    set("alice", "request_percentage", 1);
    ConnectionQuota alice = connection("alice");
    MetadataResponseData response = new MetadataResponseData();

    assertThat(alice.beginWork()).isTrue();
    assertThat(alice.beginWork()).as("measured already").isFalse();
    clock.advanceMs(105);
    assertThat(charge(alice, ApiKeys.METADATA, response)).isEqualTo(500);
    assertThat(response.throttleTimeMs()).isEqualTo(500);
    clock.advanceMs(1_000);
    alice.endWork("app");
    assertThat(charge(alice, ApiKeys.METADATA, response)).isEqualTo(1_000);
    assertThat(charge(alice, ApiKeys.WRITE_TXN_MARKERS, new WriteTxnMarkersResponseData()))
        .as("a request of brokers")
        .isZero();
  }

  @Test
  void aRequestAboveSeveralQuotasWaitsForTheLongestThrottleTime() {
    set("alice", "request_percentage", 1);
    set("alice", "producer_byte_rate", 1_000);
    ConnectionQuota alice = connection("alice");
    alice.beginWork();
    clock.advanceMs(105);
    ProduceResponseData response = new ProduceResponseData();

    assertThat(alice.charge(ApiKeys.PRODUCE, (short) 12, "app", 10_100, response)).isEqualTo(500);
    assertThat(alice.charge(ApiKeys.PRODUCE, (short) 12, "app", 900, response)).isEqualTo(1_000);
    assertThat(alice.charge(ApiKeys.PRODUCE, (short) 12, "app", 1_000, null))
        .as("without a response")
        .isEqualTo(2_000);
  }

  @Test
  void withoutQuotasNothingIsMeasured() {
    ConnectionQuota alice = connection("alice");

    assertThat(alice.beginWork()).isFalse();
    assertThat(produce(alice, Integer.MAX_VALUE)).isZero();
    assertThat(alice.fetchBytesMax("app")).isEqualTo(Integer.MAX_VALUE);
  }

  /** Random clients that respect the throttle time get their quota, and not more. */
  @Test
  void clientsThatRespectTheThrottleTimeGetTheirQuota() {
    Seeds.forEach(
        ConnectionQuotaTest.class,
        20,
        seed -> new ConnectionQuotaTest().sendFor1000Seconds(Seeds.random(seed)));
  }

  private void sendFor1000Seconds(RandomGenerator random) {
    int quota = 1_000 + random.nextInt(1_000_000);
    set("alice", "producer_byte_rate", quota);
    List<ConnectionQuota> connections = List.of(connection("alice"), connection("alice"));
    long sent = 0;
    long elapsedMs = 0;
    while (elapsedMs < 1_000_000) {
      int bytes = random.nextInt(3 * quota);
      sent += bytes;
      int waitMs = produce(connections.get(random.nextInt(2)), bytes) + random.nextInt(3);
      clock.advanceMs(waitMs);
      elapsedMs += waitMs;
    }

    assertThat(sent * 1_000.0 / elapsedMs).isCloseTo(quota, withinPercentage(10));
  }

  @Test
  void theNumberOfClientsThatAreRememberedIsBounded() {
    set("", "producer_byte_rate", 1_000);
    ConnectionQuota first = connection("first");
    produce(first, 20_000);
    for (int i = 0; i < RateQuota.USAGES_MAX; i++) {
      produce(connection("user" + i), 1);
    }

    assertThat(produce(first, 0)).as("the oldest begins anew").isZero();
    assertThat(produce(connection("user5"), 20_000)).isPositive();
  }

  @Test
  void usersAndTheirThrottleTimesAreMetricsUnderKafkasNames() {
    set("CN=alice", "producer_byte_rate", 1_000);
    Map<MetricName, Supplier<? extends Number>> shown = new HashMap<>();
    metrics.observe(
        new MetricsObserver() {
          @Override
          public void added(MetricName name, Kind kind, Supplier<? extends Number> value) {
            shown.put(name, value);
          }

          @Override
          public void removed(MetricName name) {
            shown.remove(name);
          }
        });
    produce(connection("CN=alice"), 20_000);
    quotas.sample();

    MetricName name = MetricName.of("kafka.server", "Produce", "");
    MetricName alice = name.tagged("user", "CN%3Dalice").tagged("client-id", "");
    assertThat(value(shown, alice.attribute("byte-rate"))).isEqualTo(2_000.0);
    assertThat(value(shown, alice.attribute("throttle-time"))).isEqualTo(10_000.0);
    assertThat(value(shown, name.attribute("queue-size"))).isEqualTo(1);
    clock.advanceMs(3_600_001);
    quotas.sample();
    assertThat(shown).doesNotContainKey(alice.attribute("byte-rate"));
  }

  @Test
  void everyResponseCanBeSentWithAThrottleTimeAtEveryVersion() {
    for (ApiKeys api : ApiKeys.clientApis()) {
      for (short version = api.oldestVersion(); version <= api.latestVersion(); version++) {
        ApiMessage response = api.messageType.newResponse();
        ThrottleTime.set(response, 5);

        assertThat(ResponseEncoder.encode(api, version, 1, response).inline().remaining())
            .as("%s %d", api, version)
            .isPositive();
      }
    }
    FetchResponseData fetch = new FetchResponseData();
    ThrottleTime.set(fetch, 5);
    assertThat(ThrottleTime.of(fetch)).isEqualTo(5);
  }

  private static Number value(Map<MetricName, Supplier<? extends Number>> shown, MetricName name) {
    return Objects.requireNonNull(shown.get(name), name::toString).get();
  }

  private void set(String user, String key, double value) {
    set(new QuotaEntity(user, null, null), key, value);
  }

  private void set(QuotaEntity entity, String key, double value) {
    image = image.apply(new ClientQuotasChanged(entity, Map.of(key, value), List.of()));
    quotas.update(ClientQuotasImage.of(image));
  }

  private ConnectionQuota connection(String user) {
    return new ConnectionQuota(quotas, new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user));
  }

  private static int produce(ConnectionQuota connection, int bytes) {
    return connection.charge(ApiKeys.PRODUCE, (short) 12, "app", bytes, new ProduceResponseData());
  }

  private static int charge(ConnectionQuota connection, ApiKeys api, ApiMessage response) {
    return connection.charge(api, api.latestVersion(), "app", 0, response);
  }
}
