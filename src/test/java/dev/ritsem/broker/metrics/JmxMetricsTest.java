package dev.ritsem.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.limit.OperationLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import javax.management.AttributeNotFoundException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class JmxMetricsTest {
  private static final MetricName GROUPS =
      MetricName.of("kafka.coordinator.group", "GroupMetadataManager", "Value")
          .tagged("name", "NumGroups");
  private static final ObjectName GROUPS_BEAN =
      name("kafka.coordinator.group:type=GroupMetadataManager,name=NumGroups");
  private static final MetricName LAG =
      MetricName.of("d", "lag", "lag").tagged("group", "a:b,*").tagged("topic", "t.x");
  private static final ObjectName LAG_BEAN = name("d:type=lag,group=\"a:b,\\*\",topic=t.x");

  private final MBeanServer server = MBeanServerFactory.newMBeanServer();
  private final Metrics metrics = new Metrics();
  private final JmxMetrics jmx = new JmxMetrics(server, "1");

  @Test
  void showsValuesUnderKafkasNames() throws Exception {
    metrics.gauge(GROUPS, () -> 5);
    metrics.observe(jmx);
    metrics.gauge(LAG, () -> 17L);

    assertThat(server.getAttribute(GROUPS_BEAN, "Value")).isEqualTo(5);
    assertThat(server.getAttribute(LAG_BEAN, "lag")).isEqualTo(17L);
    assertThat(server.getMBeanInfo(LAG_BEAN).getAttributes())
        .extracting(info -> info.getName())
        .containsExactly("lag");
    assertThatThrownBy(() -> server.getAttribute(LAG_BEAN, "other"))
        .isInstanceOf(AttributeNotFoundException.class);
  }

  /** The rules of JMX exporters compare the text. */
  @Test
  void namesHaveTheirKeysInKafkasOrder() {
    MetricName size = MetricName.of("kafka.log", "Log", "Value").tagged("name", "Size");
    MetricName quota = MetricName.of("kafka.server", "Produce", "byte-rate").tagged("user", "u");
    metrics.gauge(size.tagged("partition", "0").tagged("topic", "rides"), () -> 1);
    metrics.gauge(quota.tagged("client-id", "c"), () -> 1);
    metrics.gauge(quota.tagged("client-id", ""), () -> 1);
    metrics.observe(jmx);

    assertThat(server.queryNames(null, null))
        .extracting(ObjectName::toString)
        .contains(
            "kafka.log:type=Log,name=Size,topic=rides,partition=0",
            "kafka.server:type=Produce,user=u,client-id=c",
            "kafka.server:type=Produce,user=u");
  }

  @Test
  void relatedValuesShareABean() throws Exception {
    metrics.observe(jmx);
    metrics.gauge(LAG, () -> 1);
    metrics.gauge(LAG.attribute("members"), () -> 2);
    assertThat(server.getAttributes(LAG_BEAN, new String[] {"lag", "members", "none"}).asList())
        .extracting(attribute -> attribute.getValue())
        .containsExactly(1, 2);

    metrics.remove(LAG);
    assertThat(server.isRegistered(LAG_BEAN)).isTrue();
    metrics.remove(LAG.attribute("members"));
    assertThat(server.isRegistered(LAG_BEAN)).isFalse();
  }

  @Test
  void aSecondNodeInTheJvmHasItsOwnBeans() throws Exception {
    metrics.gauge(GROUPS, () -> 5);
    metrics.observe(jmx);
    Metrics others = new Metrics();
    others.gauge(GROUPS, () -> 6);
    JmxMetrics second = new JmxMetrics(server, "2");
    others.observe(second);
    ObjectName ofSecond =
        name("kafka.coordinator.group:type=GroupMetadataManager,name=NumGroups,node=2");

    assertThat(server.getAttribute(GROUPS_BEAN, "Value")).isEqualTo(5);
    assertThat(server.getAttribute(ofSecond, "Value")).isEqualTo(6);

    jmx.close();
    assertThat(server.isRegistered(GROUPS_BEAN)).isFalse();
    second.close();
    assertThat(server.isRegistered(ofSecond)).isFalse();
  }

  private static ObjectName name(String text) {
    try {
      return new ObjectName(text);
    } catch (MalformedObjectNameException e) {
      throw new AssertionError(text, e);
    }
  }

  @Test
  void theBeansOfGroupsAreLimitedInNumberAndLength() {
    List<String> ids = new ArrayList<>(List.of("x".repeat(256)));
    IntStream.range(0, 6_000).forEach(i -> ids.add("group-" + i));
    MetricName bean = MetricName.of("d", "t", "");

    jmx.sampled(
        List.of(
            new MetricTable<>(List.of("group"), MetricTable.Rows.searching(() -> ids, List::of))
                .gauge(bean.tagged("name", "a"), id -> 1)
                .gauge(bean.tagged("name", "b"), id -> 1)));

    Set<ObjectName> names = server.queryNames(name("d:*"), null);
    assertThat(names.size())
        .isEqualTo(Math.min(10_000, OperationLimit.METRICS_OF_CLIENTS.bytes() / 2_000) / 2 * 2);
    assertThat(names).noneMatch(one -> one.toString().contains("xxx"));
  }

  @Test
  void theBeansOfTopicsTakeASmallPartOfTheHeap() {
    long beansMax = Runtime.getRuntime().maxMemory() / 20 / 1_000;
    MetricTable<String> topics = topics(beansMax / 13 + 10);

    assertThat(shownRows(topics)).isEqualTo(beansMax / 13);
    assertThat(new PrometheusText(PrometheusText.EVERYTHING).add(topics).toString().lines())
        .filteredOn(line -> line.startsWith("d_t_bean0{"))
        .hasSize(topics.rows().all().size());
  }

  @Test
  void atTheLimitNewTopicsDoNotTakeTheBeansOfOthers() {
    long rowsMax = Runtime.getRuntime().maxMemory() / 20 / 1_000 / 13;
    List<String> names = new ArrayList<>(List.of("old"));
    MetricTable<String> topics = topics(names);
    jmx.sampled(List.of(topics));

    names.addAll(0, names(rowsMax));

    assertThat(shownRows(topics)).isEqualTo(rowsMax);
    assertThat(server.queryNames(name("d:name=bean0,topic=old,*"), null)).hasSize(1);
  }

  @Test
  void theBeansOfReplicasAreNotLimitedBecauseTheyAreCharged() {
    long count = Runtime.getRuntime().maxMemory() / 20 / 1_000 / 13 + 10;

    assertThat(shownRows(topics(count).withoutBeansOf(row -> false))).isEqualTo(count);
  }

  private static List<String> names(long count) {
    return LongStream.range(0, count).mapToObj(i -> "topic-" + i).toList();
  }

  private static MetricTable<String> topics(long count) {
    return topics(names(count));
  }

  private static MetricTable<String> topics(List<String> names) {
    MetricTable<String> table =
        new MetricTable<>(List.of("topic"), MetricTable.Rows.searching(() -> names, List::of));
    for (int i = 0; i < 13; i++) {
      table.gauge(MetricName.of("d", "t", "").tagged("name", "bean" + i), name -> 1);
    }
    return table;
  }

  private long shownRows(MetricTable<String> table) {
    jmx.sampled(List.of(table));
    return server.queryNames(name("d:name=bean0,*"), null).size();
  }
}
