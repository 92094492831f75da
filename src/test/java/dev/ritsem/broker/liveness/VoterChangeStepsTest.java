package dev.ritsem.broker.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.VoterChangeSteps.ChangeMembers;
import dev.ritsem.broker.liveness.VoterChangeSteps.Done;
import dev.ritsem.broker.liveness.VoterChangeSteps.Name;
import dev.ritsem.broker.liveness.VoterChangeSteps.Step;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.metadata.quorum.VoterChange;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class VoterChangeStepsTest {
  private static final int STEPS_MAX = 6;

  private List<Voter> named = List.of();
  private Set<BrokerId> members = Set.of();

  @Test
  void theTwoSetsDifferByOneVoterAtMost() {
    Seeds.forEach(VoterChangeStepsTest.class, 500, seed -> play(new Random(seed)));
  }

  private void play(Random random) {
    named = new ArrayList<>(List.of(voter(1), voter(2), voter(3)));
    members = new TreeSet<>(List.of(voter(1).id(), voter(2).id(), voter(3).id()));
    for (int i = 0; i < 20; i++) {
      Voter one = voter(1 + random.nextInt(6));
      boolean added = !members.contains(one.id());
      if (added || members.size() > 1) {
        VoterChange change = new VoterChange(one.id(), new UUID(0, 0), added);
        // The controller may end after any step.
        boolean complete = carryOut(change, one, random.nextInt(STEPS_MAX));
        assertThat(members.contains(one.id()) == added).isEqualTo(complete);
      }
    }
    carryOut(null, null, STEPS_MAX);
    assertThat(named).extracting(Voter::id).containsExactlyInAnyOrderElementsOf(members);
  }

  /** Returns whether the members were changed. */
  private boolean carryOut(@Nullable VoterChange change, @Nullable Voter candidate, int steps) {
    for (int i = 0; i < steps; i++) {
      Step step = VoterChangeSteps.next(named, members, change, candidate);
      if (step instanceof Name name) {
        named = name.voters();
      } else if (step instanceof ChangeMembers requested) {
        VoterChange next = requested.change();
        assertThat(next.added() ? members.add(next.voter()) : members.remove(next.voter()))
            .isTrue();
        assertOverlap();
        return true;
      } else {
        assertThat(step).isInstanceOf(Done.class);
        return false;
      }
      assertOverlap();
    }
    return false;
  }

  private void assertOverlap() {
    Set<BrokerId> different = new HashSet<>(members);
    for (Voter voter : named) {
      if (!different.remove(voter.id())) {
        different.add(voter.id());
      }
    }
    assertThat(different).as("%s are named, %s commit", named, members).hasSizeLessThanOrEqualTo(1);
  }

  private static Voter voter(int id) {
    return new Voter(new BrokerId(id), "host", id);
  }
}
