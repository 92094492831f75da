package dev.ritsem.service.console.action;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import org.junit.jupiter.api.Test;

class ListedActionsTest {
  private static final long HOUR_MS = 3_600_000;

  private final ListedActions actions = new ListedActions();

  @Test
  void countsTheEntriesOfEachUserKindAndHour() {
    assertThat(actions.next(user("ada"), "records", HOUR_MS)).isEqualTo(1);
    assertThat(actions.next(user("ada"), "records", 2 * HOUR_MS - 1)).isEqualTo(2);
    assertThat(actions.next(user("ada"), "schema", 2 * HOUR_MS - 1)).isEqualTo(1);
    assertThat(actions.next(user("bob"), "records", 2 * HOUR_MS - 1)).isEqualTo(1);
    assertThat(actions.next(user("ada"), "records", 2 * HOUR_MS)).isEqualTo(1);
  }

  @Test
  void remembersTheLastThousandUsers() {
    for (int i = 0; i <= 1_000; i++) {
      actions.next(user("user" + i), "records", 0);
    }
    assertThat(actions.next(user("user0"), "records", 0)).as("forgotten").isEqualTo(1);
    assertThat(actions.next(user("user1000"), "records", 0)).isEqualTo(2);
  }

  @Test
  void withoutALoginEachAddressIsAUser() {
    assertThat(actions.next(anonymous("10.0.0.1"), "records", 0)).isEqualTo(1);
    assertThat(actions.next(anonymous("10.0.0.2"), "records", 0)).isEqualTo(1);
    assertThat(actions.next(anonymous("10.0.0.1"), "records", 0)).isEqualTo(2);
  }

  private static RequestAccess user(String name) {
    return new RequestAccess(new SomeRequest(name), null);
  }

  private static RequestAccess anonymous(String address) {
    return new RequestAccess(SomeRequest.anonymous(address), null);
  }
}
