package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.wire.transport.RequestMemory.Paused;
import dev.ritsem.wire.transport.RequestMemory.Share;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestMemoryTest {
  private final RequestMemory memory = new RequestMemory(100);
  private final List<String> resumed = new ArrayList<>();

  private Paused connection(String name) {
    return () -> resumed.add(name);
  }

  private static void beginFrame(Share share, long bytes) {
    share.countIncomplete(bytes);
    share.reserve(bytes);
  }

  @Test
  void anOwnerMayHaveAsMuchAsIsFree() {
    Share greedy = memory.join("greedy");
    Share modest = memory.join("modest");
    Paused first = connection("first");
    greedy.reserve(49);
    assertThat(greedy.mayRead(first, false, 0)).isTrue();
    greedy.reserve(1);
    assertThat(greedy.mayRead(first, false, 0)).as("half is used").isFalse();
    assertThat(modest.mayRead(connection("other"), false, 0)).isTrue();

    greedy.release(10);
    assertThat(resumed).containsExactly("first");
  }

  @Test
  void aLightOwnerReadsFromTheReserve() {
    memory.join("greedy").reserve(80);
    memory.join("also greedy").reserve(40);
    Share light = memory.join("light");
    assertThat(light.mayRead(connection("first"), false, 0)).isTrue();
    light.reserve(1);
    assertThat(light.mayRead(connection("second"), false, 0)).isFalse();

    light.release(1);
    assertThat(resumed).containsExactly("second");
  }

  @Test
  void anOwnerThatHasWaitedGetsItsFairShareWithoutEvictions() {
    List<String> evicted = new ArrayList<>();
    hold("greedy", 80, evicted);
    Share modest = hold("modest", 20, evicted);
    hold("idle", 0, evicted);
    Paused first = connection("first");
    assertThat(modest.mayRead(first, false, 0)).isFalse();

    memory.enforceFairShares();

    assertThat(resumed).containsExactly("first");
    assertThat(modest.mayRead(first, false, 0)).isTrue();
    modest.reserve(13);
    for (int check = 0; check < 20; check++) {
      assertThat(modest.mayRead(first, false, 0)).as("holds a third").isFalse();
      memory.enforceFairShares();
    }
    assertThat(evicted).isEmpty();
  }

  @Test
  void aStarvingOwnerClosesTheLargestConnectionsOfTheHeaviestOwners() {
    List<String> evicted = new ArrayList<>();
    hold("heaviest", 30, evicted);
    hold("heaviest", 50, evicted);
    hold("heavy", 60, evicted);
    hold("less heavy", 45, evicted);
    Share starving = hold("starving", 10, evicted);

    for (int check = 0; check < 4; check++) {
      assertThat(evicted).isEmpty();
      assertThat(starving.mayRead(connection("first"), false, 0)).isFalse();
      memory.enforceFairShares();
    }

    assertThat(evicted).containsExactly("heaviest 50", "heavy 60");
  }

  private Share hold(String owner, long bytes, List<String> evicted) {
    Share share = memory.join(owner);
    share.reserve(bytes);
    share.holder(reason -> evicted.add(owner + " " + bytes)).holds(bytes);
    return share;
  }

  @Test
  void whatOthersReleaseCountsForAllThatWait() {
    Share greedy = memory.join("greedy");
    Share modest = memory.join("modest");
    modest.reserve(40);
    greedy.reserve(30);
    assertThat(greedy.mayRead(connection("first"), false, 0)).isFalse();

    modest.release(40);
    assertThat(resumed).containsExactly("first");
  }

  @Test
  void oneFrameOfEachOwnerMayBeFinished() {
    Share greedy = memory.join("greedy");
    Paused first = connection("first");
    beginFrame(greedy, 60);
    assertThat(greedy.mayRead(first, true, 0)).isTrue();
    assertThat(greedy.mayRead(connection("second"), true, 0)).isFalse();
    Share other = memory.join("other");
    beginFrame(other, 30);
    assertThat(other.mayRead(connection("third"), true, 0)).isTrue();

    greedy.frameEnded(first);
    assertThat(resumed).containsExactly("second");
  }

  @Test
  void ifAllIsUsedOneFrameOfTheNodeMayBeFinished() {
    Share greedy = memory.join("greedy");
    Share other = memory.join("other");
    beginFrame(greedy, 98);
    beginFrame(other, 2);
    Paused first = connection("first");
    assertThat(greedy.mayRead(first, true, 0)).isTrue();
    assertThat(other.mayRead(connection("second"), true, 0)).isFalse();

    greedy.frameEnded(first);
    assertThat(resumed).containsExactly("second");
  }

  @Test
  void theFavouredConnectionsOfANodeAndOfAShareDoNotWaitForEachOther() {
    Share share = memory.join("greedy");
    Paused ofShare = connection("of the share");
    Paused ofNode = connection("of the node");
    beginFrame(share, 60);
    assertThat(share.mayRead(ofShare, true, 0)).isTrue();
    Share other = memory.join("other");
    other.reserve(50);
    assertThat(share.mayRead(ofNode, true, 0)).isTrue();
    assertThat(share.mayRead(ofShare, true, 0)).isFalse();

    other.release(20);

    assertThat(resumed).containsExactly("of the share");
    assertThat(share.mayRead(ofNode, true, 0)).isTrue();
    assertThat(share.mayRead(ofShare, true, 0)).isTrue();
  }

  @Test
  void noFurtherFrameIsFinishedWhileCompleteRequestsFillTheMemory() {
    Share share = memory.join("greedy");
    Paused second = connection("second");
    beginFrame(share, 110);
    share.reserve(100);
    assertThat(share.mayRead(second, true, 0)).isFalse();

    share.release(100);

    assertThat(resumed).containsExactly("second");
    assertThat(share.mayRead(second, true, 0)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 25})
  void smallFramesWaitBeforeTheirShareCrowdsOutOthers(int ofOthers) {
    memory.join("other").reserve(ofOthers);
    Share busy = memory.join("busy");
    Paused next = connection("next");
    beginFrame(busy, 50);
    busy.reserve(30);
    assertThat(busy.mayRead(next, true, 0)).isFalse();

    busy.release(5);

    assertThat(resumed).containsExactly("next");
    assertThat(busy.mayRead(next, true, 0)).isTrue();
  }

  /** A join may wait for another one that is not read while the share is full. */
  @Test
  void framesDoNotWaitForAFewSmallRequests() {
    Share busy = memory.join("busy");
    beginFrame(busy, 78);
    busy.reserve(2);

    assertThat(busy.mayRead(connection("next"), true, 0)).isTrue();
  }

  @Test
  void anOwnerThatComesAgainStillHoldsItsPendingRequests() {
    Share before = memory.join("greedy");
    before.reserve(60);
    before.leave();

    Share again = memory.join("greedy");
    assertThat(again.mayRead(connection("first"), false, 0)).isFalse();
    again.leave();
    before.release(60);
    assertThat(memory.join("greedy")).as("nothing was left of it").isNotSameAs(before);
  }
}
