package dev.ritsem.broker.liveness;

import static dev.ritsem.broker.liveness.VoterReplacement.CHECK_INTERVAL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.VoterReplacement.Decision;
import dev.ritsem.broker.metadata.quorum.QuorumStatus;
import dev.ritsem.broker.metadata.quorum.QuorumStatus.VoterStatus;
import dev.ritsem.broker.metadata.quorum.VoterChange;
import dev.ritsem.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes go and return at random, and so do controllers. */
class VoterReplacementTest {
  private static final int NODES = 8;
  private static final int RACKS = 3;
  private static final int MINUTES = 1_000;
  private static final int LOST_MINUTES = 15;

  private final Map<BrokerId, Integer> downSince = new HashMap<>();
  private VoterReplacement replacement = started(0);
  private Set<BrokerId> members = new TreeSet<>();
  private BrokerId writer = node(1);
  private int writerSince;
  private int minute;

  /** What the wall clock shows too much when the status is checked. */
  private Duration clockJump = Duration.ZERO;

  private String reason = "";

  @Test
  @Tag("pre-merge")
  void aMajorityOfVotersStaysAndLostOnesAreReplaced() {
    Seeds.forEach(VoterReplacementTest.class, 100, seed -> play(Seeds.random(seed)));
  }

  @Test
  void oneVoterGrowsToThreeOnceThreeNodesRun() {
    members = new TreeSet<>(nodes(1));
    nodes(NODES).subList(2, NODES).forEach(node -> downSince.put(node, 0));
    for (minute = 1; minute < 5; minute++) {
      look(true);
    }
    assertThat(members).as("with two nodes").hasSize(1);

    downSince.clear();
    look(true);

    assertThat(members).hasSize(3);
  }

  @Test
  void aDeposedWriterThatKnowsNoVotersAddsNone() {
    members = new TreeSet<>();

    assertThat(check(CHECK_INTERVAL)).isEmpty();
    assertThat(reason).isEmpty();
  }

  private void play(Random random) {
    int voters = 3 + 2 * random.nextInt(2);
    members = new TreeSet<>(nodes(voters));
    downSince.clear();
    writer = node(1);
    writerSince = 0;
    replacement = started(0);
    for (minute = 0; minute < MINUTES; minute++) {
      if (random.nextInt(20) == 0) {
        goOrReturn(node(1 + random.nextInt(NODES)));
      }
      look(random.nextInt(4) > 0);
      assertThat(present()).as("of %s without %s", members, downSince).isGreaterThan(half());
      assertThat(members).hasSizeBetween(voters, voters + 1);
    }

    // Two changes for each lost voter, after the last one is taken for lost.
    for (int end = minute + 2 * LOST_MINUTES + 2 * NODES; minute < end; minute++) {
      look(true);
    }
    // One more if a voter has returned when its successor was already there.
    assertThat(members).hasSizeBetween(voters, voters + 1);
    assertThat(present()).isEqualTo(members.size());
  }

  /** Never more fail than the voters survive. */
  private void goOrReturn(BrokerId node) {
    if (downSince.remove(node) != null) {
      return;
    }
    downSince.put(node, minute);
    if (present() <= half() || downSince.size() > NODES - members.size()) {
      downSince.remove(node);
    } else if (node.equals(writer)) {
      writer =
          members.stream().filter(one -> !downSince.containsKey(one)).findFirst().orElseThrow();
      writerSince = minute;
      replacement = started(minute);
    }
  }

  private static VoterReplacement started(int minute) {
    return new VoterReplacement(
        new VoterPolicy(Duration.ofMinutes(LOST_MINUTES), 3), Duration.ofMinutes(minute).toNanos());
  }

  /**
   * @param succeeds whether a change is carried out
   */
  private void look(boolean succeeds) {
    look(succeeds ? nodes(NODES) : List.of());
  }

  /**
   * Lets a minute pass.
   *
   * @param quick nodes that can be voters at once; the others do not catch up
   */
  private void look(List<BrokerId> quick) {
    Duration end = Duration.ofMinutes(minute);
    for (int before = 5; before >= 0; before--) {
      check(end.minus(CHECK_INTERVAL.multipliedBy(before)))
          .filter(change -> quick.contains(change.voter()))
          .ifPresent(change ->
              assertThat(
                      change.added() ? members.add(change.voter()) : members.remove(change.voter()))
                  .isTrue());
    }
  }

  private Optional<VoterChange> check(Duration now) {
    Optional<Decision> next =
        replacement.next(
            status(),
            now.plus(clockJump).toMillis(),
            now.toNanos(),
            nodes(NODES).stream().filter(one -> !downSince.containsKey(one)).toList(),
            VoterReplacementTest::rack);
    reason = next.map(Decision::reason).orElse("");
    Optional<VoterChange> change = next.map(Decision::change);
    change
        .filter(one -> !one.added())
        .ifPresent(one ->
            assertThat(minute - downSince.getOrDefault(one.voter(), minute))
                .isGreaterThanOrEqualTo(LOST_MINUTES));
    return change;
  }

  private QuorumStatus status() {
    return new QuorumStatus(
        writer,
        1,
        1,
        List.copyOf(members),
        members.stream()
            .map(one -> {
              int last = downSince.getOrDefault(one, minute);
              long lastMs = last < writerSince ? -1 : Duration.ofMinutes(last).toMillis();
              return new VoterStatus(one, new UUID(0, one.value()), true, 1, lastMs, lastMs);
            })
            .toList());
  }

  @Test
  void theNewVoterIsInAnotherRack() {
    members = new TreeSet<>(nodes(3));
    loseTheSecondOfThree();
    assertThat(members).isEqualTo(Set.of(node(1), node(3), node(5)));
  }

  @Test
  void nothingChangesWhileAnotherVoterIsSilent() {
    members = new TreeSet<>(nodes(5));
    downSince.put(node(2), 0);
    pass(LOST_MINUTES - 1, List.of());
    downSince.put(node(3), LOST_MINUTES - 1);
    pass(1, nodes(NODES));
    assertThat(members).hasSize(5);
    assertThat(reason).contains("Metadata voter 2 ").contains("voter 3 is not responding either");
    downSince.remove(node(3));
    pass(1, nodes(NODES));
    assertThat(members).isEqualTo(Set.of(node(1), node(3), node(4), node(5), node(6)));
  }

  @Test
  void aNodeThatNeverCatchesUpGivesWayToOthers() {
    members = new TreeSet<>(nodes(3));
    downSince.put(node(2), 0);
    pass(LOST_MINUTES, List.of());
    assertThat(reason).contains("Metadata voter 2 ").contains("adding node 5 ");
    pass(4, List.of(node(2), node(6)));
    assertThat(members).isEqualTo(Set.of(node(1), node(3), node(6)));
  }

  @Test
  void theOnlyOtherNodeHasMoreTimeInEachAttempt() {
    members = new TreeSet<>(nodes(3));
    IntStream.rangeClosed(5, NODES).forEach(id -> downSince.put(node(id), 0));
    downSince.put(node(2), 0);
    pass(LOST_MINUTES - 1, List.of());
    List<Integer> attempts = new ArrayList<>();
    for (int i = 0; i < 15; i++) {
      pass(1, List.of());
      attempts.add(reason.contains("adding node 4 ") ? 1 : 0);
    }
    assertThat(attempts).containsExactly(1, 0, 1, 1, 0, 0, 1, 1, 1, 1, 0, 0, 0, 0, 1);
  }

  @Test
  void theLogSaysThatNoOtherNodeCanBeVoter() {
    members = new TreeSet<>(nodes(3));
    IntStream.rangeClosed(4, NODES).forEach(id -> downSince.put(node(id), 0));
    downSince.put(node(2), 0);
    pass(LOST_MINUTES, nodes(NODES));
    assertThat(reason)
        .isEqualTo(
            "Metadata voter 2 has not responded for 900 s, and cannot be replaced yet: no"
                + " other node with the controller role is running");
  }

  @Test
  void aClockThatJumpsMakesNoVoterLost() {
    members = new TreeSet<>(nodes(2));
    pass(1, nodes(NODES));
    clockJump = Duration.ofDays(1);
    assertThat(check(Duration.ofMinutes(minute).plus(CHECK_INTERVAL))).isEmpty();
    clockJump = Duration.ofDays(-1);
    assertThat(check(Duration.ofMinutes(minute).plus(CHECK_INTERVAL.multipliedBy(2)))).isEmpty();
    clockJump = Duration.ZERO;
    minute++;

    members = new TreeSet<>(nodes(3));
    loseTheSecondOfThree();
    assertThat(members).as("a later loss is noticed in time").doesNotContain(node(2));
  }

  @Test
  void aControllerThatWasSuspendedTakesNoVoterForLost() {
    members = new TreeSet<>(nodes(2));
    pass(1, nodes(NODES));
    QuorumStatus before = status();
    Duration woken = Duration.ofDays(1);
    assertThat(
            replacement.next(
                before,
                woken.toMillis(),
                woken.toNanos(),
                nodes(NODES),
                VoterReplacementTest::rack))
        .isEmpty();
  }

  private void loseTheSecondOfThree() {
    downSince.put(node(2), minute);
    pass(LOST_MINUTES - 1, nodes(NODES));
    assertThat(members).isEqualTo(Set.copyOf(nodes(3)));
    pass(1, nodes(NODES));
    assertThat(members).hasSize(4);
    pass(1, nodes(NODES));
  }

  private void pass(int minutes, List<BrokerId> quick) {
    for (int end = minute + minutes; minute < end; ) {
      minute++;
      look(quick);
    }
  }

  private long present() {
    return members.stream().filter(one -> !downSince.containsKey(one)).count();
  }

  private long half() {
    return members.size() / 2;
  }

  private static String rack(BrokerId node) {
    return "rack-" + node.value() % RACKS;
  }

  private static List<BrokerId> nodes(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(VoterReplacementTest::node)
        .collect(Collectors.toList());
  }

  private static BrokerId node(int id) {
    return new BrokerId(id);
  }
}
