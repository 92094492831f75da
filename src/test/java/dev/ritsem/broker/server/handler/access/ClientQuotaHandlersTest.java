package dev.ritsem.broker.server.handler.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.testing.CollidingNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ClientQuotaHandlersTest {
  private static final byte EXACT = 0;
  private static final byte DEFAULT = 1;
  private static final byte SPECIFIED = 2;

  private final CoreController controller = CoreController.ofBrokers(1);

  @Test
  void quotasAreSetAndRemovedAndFoundByFilters() {
    alter(
        entry("user=alice", "producer_byte_rate=1000", "request_percentage=0.5"),
        entry("user=alice client-id=app", "consumer_byte_rate=7"),
        entry("user=", "producer_byte_rate=5"),
        entry("ip=127.0.0.1", "connection_creation_rate=3"));
    alter(entry("user=alice", "producer_byte_rate=", "consumer_byte_rate="));

    assertThat(describe(false))
        .containsExactlyInAnyOrder(
            "ip=127.0.0.1 {connection_creation_rate=3.0}",
            "user= {producer_byte_rate=5.0}",
            "user=alice {request_percentage=0.5}",
            "user=alice client-id=app {consumer_byte_rate=7.0}");
    assertThat(describe(false, filter("user", EXACT, "alice"))).hasSize(2);
    assertThat(describe(true, filter("user", EXACT, "alice")))
        .containsExactly("user=alice {request_percentage=0.5}");
    assertThat(describe(true, filter("user", DEFAULT, null)))
        .containsExactly("user= {producer_byte_rate=5.0}");
    assertThat(describe(false, filter("user", EXACT, ""))).isEmpty();
    assertThat(describe(false, filter("client-id", SPECIFIED, null)))
        .containsExactly("user=alice client-id=app {consumer_byte_rate=7.0}");
    assertThat(describe(true)).isEmpty();
  }

  @Test
  void eachEntityIsAcceptedOrRefusedByItself() {
    assertThat(
            alter(
                entry("user=alice", "producer_byte_rate=1"),
                entry("user=alice", "producer_byte_rate=2"),
                entry("", "producer_byte_rate=1"),
                entry("user=bob", "connection_creation_rate=1"),
                entry("user=carol", "producer_byte_rate=-1"),
                entry("user=dora", "producer_byte_rate=NaN")))
        .containsExactlyInAnyOrder(
            "user=alice 42 Ignoring duplicate entity ClientQuotaEntity(entries={user=alice})",
            " 42 Invalid empty client quota entity",
            "user=bob 42 Invalid configuration key connection_creation_rate",
            "user=carol 42 Quota producer_byte_rate must be greater than 0",
            "user=dora 42 Quota producer_byte_rate must be greater than 0");
    assertThat(describe(false)).containsExactly("user=alice {producer_byte_rate=1.0}");
  }

  /** In a hash table, they would take some minutes. */
  @Test
  @Timeout(60)
  void manyEntitiesWithEqualHashesAreRefused() {
    AlterClientQuotasRequestData request =
        new AlterClientQuotasRequestData()
            .setEntries(
                IntStream.range(0, 40_000)
                    .mapToObj(
                        i -> entry("user=" + CollidingNames.of(i, 32), "producer_byte_rate=1"))
                    .toList());

    assertThat(alter(request)).hasSize(40_000).allMatch(one -> one.contains("excessively large"));
  }

  /** Keys and error messages would copy the text several times. */
  @Test
  void aRequestWithMegabytesOfNamesIsRefusedBeforeItsEntitiesAreChecked() {
    String entity =
        IntStream.range(0, 100)
            .mapToObj(i -> i + "=" + "n".repeat(32_000))
            .collect(Collectors.joining(" "));
    AlterClientQuotasRequestData request =
        new AlterClientQuotasRequestData()
            .setValidateOnly(true)
            .setEntries(List.of(entry(entity, "a=1")));

    assertThat(alter(request).get(0).contains("excessively large")).isTrue();
  }

  @Test
  void validationAloneChangesNothing() {
    AlterClientQuotasRequestData request =
        new AlterClientQuotasRequestData()
            .setValidateOnly(true)
            .setEntries(List.of(entry("user=alice", "producer_byte_rate=1")));

    assertThat(alter(request)).containsExactly("user=alice 0 null");
    assertThat(describe(false)).isEmpty();
  }

  @Test
  void filtersThatContradictThemselvesAreRefused() {
    assertThat(refusal(filter("user", EXACT, null))).isEqualTo(42);
    assertThat(refusal(filter("user", DEFAULT, "alice"))).isEqualTo(42);
    assertThat(refusal(filter("user", (byte) 3, null))).isEqualTo(42);
    assertThat(refusal(filter("", EXACT, "alice"))).isEqualTo(42);
    assertThat(refusal(filter("user", EXACT, "a"), filter("user", EXACT, "b"))).isEqualTo(42);
    assertThat(refusal(filter("user", EXACT, "a"), filter("ip", EXACT, "b"))).isEqualTo(42);
    assertThat(refusal(filter("group", EXACT, "a"))).isEqualTo(35);
  }

  /**
   * @param entity types and names; an empty name is the default
   * @param values an empty one is removed
   */
  private static AlterClientQuotasRequestData.EntryData entry(String entity, String... values) {
    AlterClientQuotasRequestData.EntryData entry = new AlterClientQuotasRequestData.EntryData();
    for (String part : entity.isEmpty() ? new String[0] : entity.split(" ", -1)) {
      String[] named = part.split("=", -1);
      entry
          .entity()
          .add(
              new AlterClientQuotasRequestData.EntityData()
                  .setEntityType(named[0])
                  .setEntityName(named[1].isEmpty() ? null : named[1]));
    }
    for (String value : values) {
      String[] named = value.split("=", -1);
      entry
          .ops()
          .add(
              new AlterClientQuotasRequestData.OpData()
                  .setKey(named[0])
                  .setValue(named[1].isEmpty() ? 0 : Double.parseDouble(named[1]))
                  .setRemove(named[1].isEmpty()));
    }
    return entry;
  }

  private List<String> alter(AlterClientQuotasRequestData.EntryData... entries) {
    return alter(new AlterClientQuotasRequestData().setEntries(List.of(entries)));
  }

  private List<String> alter(AlterClientQuotasRequestData request) {
    AlterClientQuotasResponseData response =
        HandlerCalls.call(
            new AlterClientQuotasHandler(controller, FairExecutor.inOrder(Runnable::run)),
            1,
            request,
            AlterClientQuotasResponseData.class);
    List<String> results = new ArrayList<>();
    response
        .entries()
        .forEach(entry -> {
          List<String> names = new ArrayList<>();
          entry.entity().forEach(part -> names.add(part.entityType() + "=" + part.entityName()));
          results.add(
              "%s %d %s"
                  .formatted(String.join(" ", names), entry.errorCode(), entry.errorMessage()));
        });
    return results;
  }

  private static ComponentData filter(String type, byte matchType, @Nullable String match) {
    return new ComponentData().setEntityType(type).setMatchType(matchType).setMatch(match);
  }

  private int refusal(ComponentData... filter) {
    DescribeClientQuotasResponseData response = describeWith(false, filter);
    assertThat(response.entries()).isNull();
    return response.errorCode();
  }

  private List<String> describe(boolean strict, ComponentData... filter) {
    return describeWith(strict, filter).entries().stream()
        .map(entry -> {
          List<String> names = new ArrayList<>();
          entry
              .entity()
              .forEach(part ->
                  names.add(
                      part.entityType()
                          + "="
                          + (part.entityName() == null ? "" : part.entityName())));
          Collections.sort(names, Collections.reverseOrder());
          Map<String, Double> values = new TreeMap<>();
          entry.values().forEach(value -> values.put(value.key(), value.value()));
          return String.join(" ", names) + " " + values;
        })
        .toList();
  }

  private DescribeClientQuotasResponseData describeWith(boolean strict, ComponentData... filter) {
    return describeWith(
        new DescribeClientQuotasRequestData().setComponents(List.of(filter)).setStrict(strict));
  }

  private DescribeClientQuotasResponseData describeWith(DescribeClientQuotasRequestData request) {
    return HandlerCalls.call(
        new DescribeClientQuotasHandler(controller.publisher()),
        1,
        request,
        DescribeClientQuotasResponseData.class);
  }
}
