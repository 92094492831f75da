package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How the prefixes of IDs share the room. */
class GroupRoomTest {
  @Test
  void anIdThatIsThePrefixOfOthersIsABranchOfItsOwn() {
    assertThat(kept(3, List.of("a", "ab1", "ab2", "ab3", "ac"))).hasSize(3).contains("a", "ac");
  }

  @Test
  void idsThatBranchAtEachCharacterLeaveRoomForAnotherPrefix() {
    List<String> ids = new ArrayList<>(List.of("z1", "z2", "z3"));
    IntStream.range(0, 2_000).forEach(i -> ids.add("a".repeat(1 + Math.min(i, 245)) + "b" + i));

    assertThat(kept(500, ids)).hasSize(500).contains("z1", "z2", "z3", "ab0", "aab1");
  }

  private static Set<String> kept(long places, List<String> ids) {
    Set<String> kept = new HashSet<>(ids);
    GroupRoom room = new GroupRoom(places, places, kept::remove);
    ids.forEach(id -> room.add(id, 1));
    assertThat(room.trim()).isEqualTo(kept.size());
    return kept;
  }
}
