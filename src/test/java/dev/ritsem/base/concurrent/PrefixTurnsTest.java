package dev.ritsem.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefixTurnsTest {
  private final PrefixTurns<String> turns = new PrefixTurns<>();

  private void add(String... topics) {
    for (String topic : topics) {
      turns.add(topic, topic);
    }
  }

  private List<String> removeAll() {
    List<String> order = new ArrayList<>();
    while (!turns.isEmpty()) {
      order.add(turns.remove());
    }
    return order;
  }

  @Test
  void branchesTakeTurnsWhereverNamesPart() {
    add("team-a.1", "team-a.2", "team-a.3", "team-b.1", "team-b.2", "x");

    assertThat(removeAll())
        .containsExactly("team-a.1", "x", "team-b.1", "team-a.2", "team-b.2", "team-a.3");
  }

  @Test
  void aTurnLastsUntilItIsEnded() {
    add("a1", "a1", "a2", "a2", "a3", "b", "b");
    assertThat(List.of(turns.removeWithinTurn(), turns.removeWithinTurn())).containsOnly("a1");
    assertThat(turns.removeWithinTurn()).isEqualTo("a2");

    turns.endTurn("a2");

    assertThat(removeAll()).containsExactly("b", "a3", "b", "a2");
  }

  @Test
  void aNameWithoutItemsEndsTheTurnOfItsPrefixesOnly() {
    add("a", "abc1", "abc2", "b");
    assertThat(turns.removeWithinTurn()).isEqualTo("a");

    turns.endTurn("a");
    turns.endTurn("c");

    assertThat(removeAll()).containsExactly("b", "abc1", "abc2");
  }

  @Test
  void aNameMayBeThePrefixOfAnother() {
    add("ab", "ab", "a", "abc");

    assertThat(removeAll()).containsExactly("ab", "a", "abc", "ab");
  }

  @Test
  void newTopicsOfAPrefixDoNotOvertakeAnotherPrefix() {
    add("a1", "a2", "b");
    assertThat(turns.remove()).isEqualTo("a1");
    add("a3", "a");

    assertThat(removeAll()).containsExactly("b", "a2", "a3", "a");
  }

  @Test
  void itemsThatAreNotReadyKeepTheirPlaces() {
    add("a1", "a2", "a3", "b1", "b2", "c");

    assertThat(turns.first(item -> false)).isNull();
    assertThat(turns.first(item -> !item.startsWith("a"))).isEqualTo("b1");
    turns.remove("b1", "b1", /* hadTurn= */ true);

    assertThat(removeAll()).containsExactly("a1", "c", "b2", "a2", "a3");
  }

  @Test
  void anItemThatLeavesCostsItsPrefixNoTurn() {
    add("a1", "a2", "b");

    turns.remove("a1", "a1", /* hadTurn= */ false);

    assertThat(removeAll()).containsExactly("a2", "b");
  }

  @Test
  void theItemsOfATopicStayInOrder() {
    List.of("1", "2", "3").forEach(item -> turns.add("topic", item));

    assertThat(removeAll()).containsExactly("1", "2", "3");
  }
}
