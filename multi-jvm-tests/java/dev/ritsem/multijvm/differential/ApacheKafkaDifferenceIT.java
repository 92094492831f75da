package dev.ritsem.multijvm.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.Seed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compatibility with Apache Kafka 4.4.0, which gets every request that Ritsem gets. What the two
 * answer is the same, field by field, but for what docs/reference/kafka-compatibility.md lists.
 */
@Tag("pre-merge")
class ApacheKafkaDifferenceIT {
  /** Settings that both systems know: small limits, short times, and no periodic work. */
  private static final NodeOptions OPTIONS =
      NodeOptions.defaults()
          // The scenarios leave more groups than a partition of a node with 256 MB takes.
          .withHeap("1g")
          .with("auto.create.topics.enable", "false")
          .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
          // Apache Kafka connects to its own controller without a login.
          .with("super.users", "User:%s;User:ANONYMOUS".formatted(Users.ADMIN))
          .with("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT")
          .with("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER")
          .with("sasl.mechanism.inter.broker.protocol", "PLAIN")
          .with("listener.name.plaintext.plain.sasl.jaas.config", Users.jaas())
          .with(
              "listener.name.plaintext.oauthbearer.sasl.jaas.config",
              "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"
                  + " unsecuredLoginStringClaim_sub=\"%s\";".formatted(Users.ADMIN))
          .with(
              "listener.name.plaintext.oauthbearer.sasl.server.callback.handler.class",
              "org.apache.kafka.common.security.oauthbearer.internals.unsecured"
                  + ".OAuthBearerUnsecuredValidatorCallbackHandler")
          .with("connection.failed.authentication.delay.ms", "0")
          .with("offsets.topic.num.partitions", "1")
          .with("transaction.state.log.num.partitions", "1")
          .with("share.coordinator.state.topic.num.partitions", "1")
          .with("group.initial.rebalance.delay.ms", "0")
          .with("group.consumer.assignment.interval.ms", "0")
          .with("group.streams.assignment.interval.ms", "0")
          .with("group.streams.initial.rebalance.delay.ms", "0")
          .with("offsets.retention.check.interval.ms", "86400000")
          .with("log.retention.ms", "-1")
          .with("log.segment.delete.delay.ms", "1000");

  private static final Duration START_LIMIT = Duration.ofMinutes(3);

  /** Short, because some requests of the scenarios are never answered. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(4);

  /** The time limit for a response when a scenario is played again. */
  private static final Duration PATIENT_ANSWER_LIMIT = Duration.ofSeconds(15);

  private static final int CALLS_PER_SCENARIO = 24;
  private static final int FINDINGS_SHOWN = 40;
  private static final int USERS_OF_SHORT_RUN = 2;

  /** Other than the first digits of all other scenarios. */
  private static final int FIRST_USER = 900;

  private static final String SCENARIOS = "ritsem.differential.scenarios";

  /** To replay findings: the numbers of their scenarios, separated by commas. */
  private static final String ONLY = System.getProperty("ritsem.differential.only", "");

  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;

  private static InetSocketAddress kafka;
  private static InetSocketAddress ritsem;
  private static Duel duel;
  private static List<ScenarioWriter.Call> calls;

  @BeforeAll
  static void startBoth() throws IOException {
    List<RealNode> both = NODES.preparePair(directory, OPTIONS);
    both.forEach(RealNode::launch);
    both.forEach(RealNode::awaitReady);
    kafka = both.get(0).address();
    ritsem = both.get(1).address();
    KnownDifferences known =
        KnownDifferences.read(Checkout.root().resolve("docs/reference/kafka-compatibility.md"));
    duel = new Duel(kafka, ritsem, known::contains);
    calls = new ArrayList<>(ServedApis.common(kafka, ritsem));
    List<Duel.Outcome> tries = new ArrayList<>();
    Deadline.in(START_LIMIT)
        .await(
            "both have loaded their coordinators",
            () -> {
              Scenario first = ScenarioWriter.write(0, "s0" + tries.size() + "-", List.of());
              tries.add(duel.play(first, ANSWER_LIMIT));
              return tries.getLast().isEqual();
            },
            () -> tries.isEmpty() ? "" : tries.getLast().toString());
  }

  @Test
  void answersEveryApiAndVersionAsApacheKafkaDoes() throws IOException {
    List<ScenarioWriter.Call> all = new ArrayList<>(calls);
    Collections.shuffle(all, new Random(Seed.chosen()));
    play(all);
  }

  @Test
  @Tag("nightly")
  void answersAsApacheKafkaDoesInManyScenarios() throws IOException {
    play(
        new Random(Seed.chosen())
            .ints((long) Integer.getInteger(SCENARIOS, 1_000) * CALLS_PER_SCENARIO, 0, calls.size())
            .mapToObj(calls::get)
            .toList());
  }

  @ParameterizedTest
  @EnumSource
  void refusesClientsWithoutLoginAsApacheKafkaDoes(Login login) throws IOException {
    List<Step> requests =
        ScenarioWriter.requests(Seed.chosen(), new Names("s3-"), calls, Users.ADMIN);
    assertThat(login.servedOnlyByRitsem(kafka, ritsem, requests)).isEmpty();
  }

  @Test
  void answersUsersWithoutAPermissionAsApacheKafkaDoes() throws IOException {
    playAs(shuffledUsers().subList(0, USERS_OF_SHORT_RUN));
  }

  @Test
  @Tag("nightly")
  void answersUsersWithoutEachOtherPermissionAsApacheKafkaDoes() throws IOException {
    List<Users.Limited> users = shuffledUsers();
    playAs(users.subList(USERS_OF_SHORT_RUN, users.size()));
  }

  private static List<Users.Limited> shuffledUsers() {
    List<Users.Limited> users = Users.limited();
    Collections.shuffle(users, new Random(Seed.chosen()));
    return users;
  }

  /** Lets each user call every API, at one version. */
  private static void playAs(List<Users.Limited> users) throws IOException {
    List<String> findings = new ArrayList<>();
    for (Users.Limited user : users) {
      int number = FIRST_USER + Users.limited().indexOf(user);
      findings.addAll(
          play(
              oneOfEachApi(number),
              (seed, prefix, some) ->
                  ScenarioWriter.write(seed, "s" + number + prefix.substring(1), some, user)));
    }
    assertEqual(findings);
  }

  private static void play(List<ScenarioWriter.Call> all) throws IOException {
    assertEqual(play(all, ScenarioWriter::write));
  }

  private static List<ScenarioWriter.Call> oneOfEachApi(long seed) {
    List<ScenarioWriter.Call> shuffled = new ArrayList<>(calls);
    Collections.shuffle(shuffled, new Random(Seed.chosen() + seed));
    Set<ApiKeys> seen = EnumSet.noneOf(ApiKeys.class);
    return shuffled.stream().filter(call -> seen.add(call.api())).toList();
  }

  private interface Author {
    Scenario write(long seed, String prefix, List<ScenarioWriter.Call> calls);
  }

  private static void assertEqual(List<String> findings) {
    assertThat(findings)
        .as("answers of %s", Seed.replay(ApacheKafkaDifferenceIT.class, Seed.chosen()))
        .isEmpty();
  }

  /** Plays all these calls, in as many scenarios as it takes, and returns the differences. */
  private static List<String> play(List<ScenarioWriter.Call> all, Author author)
      throws IOException {
    List<String> findings = new ArrayList<>();
    int next = 0;
    while (next < all.size() && findings.size() < FINDINGS_SHOWN) {
      if (!ONLY.isEmpty()
          && !List.of(ONLY.split(",", -1)).contains(Long.toString(Seed.chosen() + next))) {
        next++;
        continue;
      }
      List<ScenarioWriter.Call> some =
          all.subList(next, Math.min(all.size(), next + CALLS_PER_SCENARIO));
      Scenario scenario = author.write(Seed.chosen() + next, "s1" + next + "-", some);
      Duel.Outcome outcome = duel.play(scenario, ANSWER_LIMIT);
      int beginning = scenario.steps().size() - some.size();
      if (!outcome.isEqual() || outcome.played() <= beginning) {
        // What differs by chance, because a machine was busy, does not differ again.
        outcome =
            duel.play(
                author.write(Seed.chosen() + next, "s2" + next + "-", some), PATIENT_ANSWER_LIMIT);
      }
      if (!outcome.isEqual()) {
        findings.add(outcome.toString());
        System.out.println("Steps of scenario " + scenario.seed());
        outcome.scenario().steps().subList(0, outcome.played()).forEach(System.out::println);
      } else if (outcome.played() <= beginning) {
        findings.add("no call was compared, because the beginning has another outcome" + outcome);
      }
      // What a scenario left out is played by the next one.
      next += Math.max(1, some.size() - (scenario.steps().size() - outcome.played()));
    }
    return findings;
  }
}
