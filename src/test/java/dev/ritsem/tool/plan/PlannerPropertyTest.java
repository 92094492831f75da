package dev.ritsem.tool.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Seeds;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The files of one random cluster are applied to another one. */
@Tag("pre-merge")
class PlannerPropertyTest {
  private static final int CASES = 300;

  private static final List<String> TOPICS =
      List.of(
          "rides", "Rides", "Rides_2", "a.b", "2024", "yes", "_schemas", "x-changelog", "__own");

  private static final List<String> USERS =
      List.of("billing", "CN=billing", "CN=a,OU=b", "*", "No", "0644", "ein name");

  private static final Map<String, List<String>> CONFIG =
      new TreeMap<>(
          Map.of(
              "retention.ms", List.of("-1", "1000", "604800000"),
              "cleanup.policy", List.of("delete", "compact", "compact,delete"),
              "min.cleanable.dirty.ratio", List.of("0.5", "1"),
              "preallocate", List.of("true", "false"),
              "ritsem.managed.by", List.of("a", "b")));

  @Test
  void afterTheChangesThereAreNone() {
    Seeds.forEach(
        getClass(),
        CASES,
        seed -> {
          Random random = Seeds.random(seed);
          PresentCluster source = cluster(random);
          WantedCluster wanted = export(source);
          PlanOptions options = options(random);

          assertFulfilled(Planner.compare(wanted, source, new PlanOptions(all(), null, null)));

          ModelCluster target = new ModelCluster(cluster(random));
          Plan plan = Planner.compare(wanted, target.present(), options);
          assertThat(Planner.compare(wanted, target.present(), options).changes())
              .extracting(Change::title)
              .isEqualTo(plan.changes().stream().map(Change::title).toList());
          // An interruption at any point, and then the same command again.
          plan.changes().stream()
              .limit(random.nextInt(plan.changes().size() + 1))
              .forEach(target::make);
          Planner.compare(wanted, target.present(), options).changes().forEach(target::make);

          Plan after = Planner.compare(wanted, target.present(), options);
          assertThat(after.changes()).extracting(Change::title).isEmpty();
          assertThat(after.problems()).isEqualTo(plan.problems());
          if (options.allowed().equals(all()) && after.problems().isEmpty()) {
            assertThat(after.isFulfilled()).isTrue();
            assertThat(after.extras()).isEmpty();
          }
        });
  }

  private static void assertFulfilled(Plan plan) {
    assertThat(plan.problems()).isEmpty();
    assertThat(plan.changes()).extracting(Change::title).isEmpty();
    assertThat(plan.refused()).isEmpty();
  }

  private static Set<Deletion> all() {
    return EnumSet.allOf(Deletion.class);
  }

  private static WantedCluster export(PresentCluster cluster) {
    return ClusterFilesTest.read(
        "---\n"
            + String.join("---\n", DocumentWriter.write(cluster, Map.of()).documents().values()));
  }

  private static PlanOptions options(Random random) {
    Set<Deletion> allowed = all();
    if (random.nextBoolean()) {
      allowed.removeIf(one -> random.nextBoolean());
    }
    return new PlanOptions(allowed, random.nextBoolean() ? "a" : null, null);
  }

  private static PresentCluster cluster(Random random) {
    SortedMap<String, PresentTopic> topics = new TreeMap<>();
    for (String name : some(TOPICS, random)) {
      Map<String, String> config = new TreeMap<>();
      CONFIG.forEach((key, values) -> {
        if (random.nextBoolean()) {
          config.put(key, one(values, random));
        }
      });
      topics.put(
          name, ModelCluster.topic(name, 1 + random.nextInt(3), 1 + random.nextInt(3), config));
    }
    Map<String, Map<String, Double>> quotas = new TreeMap<>();
    for (String user : some(USERS, random)) {
      Map<String, Double> values = new TreeMap<>();
      some(List.copyOf(QuotaNames.inKafka().values()), random)
          .forEach(name -> values.put(name, random.nextInt(4) * 2.5e9 + random.nextInt(2) * 0.5));
      quotas.put(user, values);
    }
    Set<AclBinding> acls = new HashSet<>();
    for (String user : some(USERS, random)) {
      for (int i = random.nextInt(5); i > 0; i--) {
        acls.add(acl(user, random));
      }
    }
    Set<String> logins = new HashSet<>(some(USERS, random));
    return new PresentCluster(topics, logins, quotas, acls, Map.of(), Map.of(), Map.of());
  }

  private static AclBinding acl(String user, Random random) {
    ResourceType type =
        one(
            List.of(
                ResourceType.TOPIC,
                ResourceType.GROUP,
                ResourceType.CLUSTER,
                ResourceType.TRANSACTIONAL_ID),
            random);
    return new AclBinding(
        new ResourcePattern(
            type,
            type == ResourceType.CLUSTER ? Resource.CLUSTER_NAME : one(TOPICS, random),
            type == ResourceType.CLUSTER || random.nextBoolean()
                ? PatternType.LITERAL
                : PatternType.PREFIXED),
        new AccessControlEntry(
            "User:" + user,
            one(List.of("*", "10.0.0.7", "10.1.0.0/16"), random),
            one(List.of(AclOperation.READ, AclOperation.DESCRIBE_CONFIGS), random),
            one(List.of(AclPermissionType.ALLOW, AclPermissionType.DENY), random)));
  }

  private static List<String> some(List<String> all, Random random) {
    return all.stream().filter(one -> random.nextBoolean()).toList();
  }

  private static <T> T one(List<T> all, Random random) {
    return all.get(random.nextInt(all.size()));
  }
}
