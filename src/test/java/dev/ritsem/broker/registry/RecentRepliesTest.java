package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RegistryReply;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecentRepliesTest {
  private static final RegistryReply SCHEMA = RegistryReply.text("x".repeat(1_000));
  private static final Object ACLS = new Object();

  private final ManualClock clock = new ManualClock(0);
  private final RecentReplies replies = new RecentReplies(10_000, clock);
  private final RequestAccess ada = new RequestAccess(new SomeRequest("ada"), null);

  private static RegistryCall withId(int id) {
    return new RegistryCall(
        "GET /schemas/ids/{id}", Map.of("id", Integer.toString(id)), Map.of(), "");
  }

  @Test
  void aReplyIsForTheSameUserWithTheSamePermissions() {
    replies.add(withId(1), ada, ACLS, SCHEMA);

    assertThat(replies.find(withId(1), ada, ACLS)).isSameAs(SCHEMA);
    assertThat(replies.find(withId(2), ada, ACLS)).isNull();
    RequestAccess eve = new RequestAccess(new SomeRequest("eve"), null);
    assertThat(replies.find(withId(1), eve, ACLS)).isNull();
    assertThat(replies.find(withId(1), ada, new Object())).as("other ACLs").isNull();
    assertThat(replies.find(withId(1), ada, ACLS)).as("it was forgotten").isNull();
  }

  @Test
  void aReplyIsKeptForAMinute() {
    replies.add(withId(1), ada, ACLS, SCHEMA);
    clock.advanceMs(60_000);
    assertThat(replies.find(withId(1), ada, ACLS)).isSameAs(SCHEMA);
    clock.advanceMs(1_000);
    assertThat(replies.find(withId(1), ada, ACLS)).isNull();
  }

  @Test
  void onlySchemasAreKept() {
    RegistryCall subjects = new RegistryCall("GET /subjects", Map.of(), Map.of(), "");
    replies.add(subjects, ada, ACLS, SCHEMA);
    replies.add(withId(1), ada, ACLS, RegistryReply.of(RegistryException.noSchema("1")));

    assertThat(replies.find(subjects, ada, ACLS)).isNull();
    assertThat(replies.find(withId(1), ada, ACLS)).isNull();
  }

  @Test
  void aKeyTakesNoMoreThanItIsCharged() {
    RecentReplies large = new RecentReplies(2_000_000, clock);

    long bytes =
        RetainedHeap.growthBy(() -> {
          for (int id = 0; id < 30; id++) {
            List<String> values = Stream.generate(() -> "b".repeat(2)).limit(40_000).toList();
            RegistryCall call = withId(id);
            large.add(
                new RegistryCall(call.operation(), call.values(), Map.of("x", values), ""),
                ada,
                ACLS,
                SCHEMA);
          }
        });

    assertThat(bytes).isLessThan(4_000_000);
    assertThat(large.find(withId(0), ada, ACLS)).isNull();
  }

  @Test
  void aReplyDoesNotKeepTheAclsOfItsTime() {
    long bytes =
        RetainedHeap.growthBy(() -> {
          for (int id = 0; id < 4; id++) {
            replies.add(withId(id), ada, new byte[10_000_000], SCHEMA);
          }
        });

    assertThat(bytes).isLessThan(5_000_000);
  }

  @Test
  void theMemoryHasALimit() {
    for (int id = 0; id < 100; id++) {
      replies.add(withId(id), ada, ACLS, SCHEMA);
      replies.find(withId(0), ada, ACLS);
    }

    assertThat(replies.find(withId(0), ada, ACLS)).as("used all the time").isNotNull();
    assertThat(replies.find(withId(99), ada, ACLS)).isNotNull();
    assertThat(replies.find(withId(90), ada, ACLS)).isNull();
    RegistryCall longQuery =
        new RegistryCall(
            "GET /schemas/ids/{id}",
            Map.of("id", "1"),
            Map.of("subject", List.of("x".repeat(5_000))),
            "");
    replies.add(longQuery, ada, ACLS, SCHEMA);
    assertThat(replies.find(longQuery, ada, ACLS)).as("too large").isNull();
    RegistryCall longBody =
        new RegistryCall("GET /schemas/ids/{id}", Map.of("id", "1"), Map.of(), "x".repeat(5_000));
    replies.add(longBody, ada, ACLS, SCHEMA);
    assertThat(replies.find(longBody, ada, ACLS)).as("too large").isNull();
  }
}
