package dev.ritsem.broker.registry;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.wire.record.NamedSchema;
import dev.ritsem.wire.registryclient.RegistryReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** The registry of a node that does not lead the topic. */
class ForwardedCallsTest {
  private static final RegistryCall SCHEMA =
      new RegistryCall("GET /schemas/ids/{id}", Map.of("id", "1"), Map.of(), "");
  private static final RegistryCall SUBJECTS =
      new RegistryCall("GET /subjects", Map.of(), Map.of(), "");
  private static final RegistryCall DELETION =
      new RegistryCall("DELETE /subjects/{subject}", Map.of("subject", "a"), Map.of(), "");

  private final LeaderElsewhere leader = new LeaderElsewhere();
  private final RequestAccess ada = new RequestAccess(new SomeRequest("ada"), null);

  private String answer(NodeRegistry registry, RegistryCall call) throws Exception {
    return text(registry.answer(call, ada));
  }

  private static String text(CompletionStage<RegistryReply> answer) throws Exception {
    return StandardCharsets.UTF_8
        .decode(answer.toCompletableFuture().get(60, TimeUnit.SECONDS).body().duplicate())
        .toString();
  }

  @Test
  void theLeaderAnswersAndIdsAreKnownWithoutIt() throws Exception {
    NodeRegistry registry = leader.registry();
    assertThat(answer(registry, SCHEMA)).isEqualTo("answer 1");
    assertThat(answer(registry, SUBJECTS)).isEqualTo("answer 2");
    assertThat(answer(registry, SUBJECTS)).isEqualTo("answer 3");

    leader.fence();

    assertThat(answer(registry, SCHEMA)).isEqualTo("answer 1");
    CompletionStage<RegistryReply> subjects = registry.answer(SUBJECTS, ada);
    leader.clock.advanceMs(5_000);
    assertThat(text(subjects)).startsWith("{\"error_code\":50004,");
    assertThat(leader.asked).hasSize(3);
  }

  @Test
  void onlyWhatCanBeRepeatedIsSentAgain() throws Exception {
    NodeRegistry registry = leader.registry();
    leader.failures = 2;
    assertThat(answer(registry, SUBJECTS)).isEqualTo("answer 3");

    leader.failures = 1;
    assertThat(answer(registry, DELETION)).startsWith("{\"error_code\":50003,");
    assertThat(leader.asked).hasSize(4);
  }

  @Test
  void aUserWithManyCallsDoesNotHoldUpTheOthers() throws Exception {
    NodeRegistry registry = leader.registry();
    List<CompletableFuture<ApiMessage>> waiting = new CopyOnWriteArrayList<>();
    leader.held = waiting;
    List<CompletionStage<RegistryReply>> many = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      many.add(registry.answer(SUBJECTS, ada));
    }
    assertThat(waiting).hasSize(NodeRegistry.FORWARDED_OF_USER_MAX);

    CompletionStage<RegistryReply> other =
        registry.answer(SUBJECTS, new RequestAccess(new SomeRequest("bob"), null));
    assertThat(waiting).hasSize(NodeRegistry.FORWARDED_OF_USER_MAX + 1);
    waiting
        .get(NodeRegistry.FORWARDED_OF_USER_MAX)
        .complete(RegistryReply.text("for bob").toEnvelope());
    assertThat(text(other)).isEqualTo("for bob");

    for (int i = 0; i < 51; i++) {
      int next = i;
      awaitAsserted(() -> assertThat(waiting).hasSizeGreaterThan(next));
      waiting.get(i).complete(RegistryReply.text("for ada").toEnvelope());
    }
    for (CompletionStage<RegistryReply> one : many) {
      assertThat(text(one)).isEqualTo("for ada");
    }
  }

  /** Each holds the schemas of its time, also deleted ones, and may copy one of them. */
  @Test
  void fewCallsOfAUserGetTheStateAtATime() {
    List<RegistryRequest<?>> asked = new CopyOnWriteArrayList<>();
    NodeRegistry registry =
        leader.registry(
            new NoStates() {
              @Override
              public void tell(RegistryRequest<?> request) {
                asked.add(request);
              }
            });

    List<CompletionStage<RegistryReply>> calls = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      calls.add(registry.answerHere(SUBJECTS, ada, "ada", () -> false));
    }
    assertThat(asked).hasSize(4);
    calls.add(
        registry.answerHere(
            SUBJECTS, new RequestAccess(new SomeRequest("bob"), null), "bob", () -> false));
    assertThat(asked).hasSize(5);
    calls.add(registry.answerHere(SUBJECTS, ada, "another payer", () -> false));
    assertThat(asked).hasSize(6);

    for (int i = 0; i < calls.size(); i++) {
      int next = i;
      awaitAsserted(() -> assertThat(asked).hasSizeGreaterThan(next));
      asked.get(i).reply().refuse(ErrorCode.NOT_COORDINATOR, null);
    }
  }

  @Test
  void aCallIsNotForwardedForAClientThatHasGone() throws Exception {
    assertThat(text(leader.registry().answer(SUBJECTS, ada, "ada", () -> true))).contains("closed");
    assertThat(leader.asked).isEmpty();
  }

  /** It does not depend on the user's permissions. */
  @Test
  void onlyBrokersAskForTheSchemasOfRecords() throws Exception {
    NodeRegistry registry = leader.registry();
    RegistryCall content =
        ValidationReads.call(
            ValidationReads.CONTENT, Map.of(), Stream.of(new NamedSchema(1, null)));

    assertThat(answer(registry, content)).contains("Unknown operation");
    assertThat(leader.asked).isEmpty();
    assertThat(text(registry.answerBroker(content, ada, "ada"))).isEqualTo("answer 1");
  }
}
