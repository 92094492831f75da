package dev.ritsem.client.internal.browse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import akka.stream.Materializer;
import dev.ritsem.base.BrokerId;
import dev.ritsem.client.internal.transport.NodeConnector;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.testing.TestActors;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PolledGroupMemberTest {
  @RegisterExtension final TestActors actors = TestActors.plain();

  /** A short pattern can stand for them all. */
  @Test
  void aLaterSubscriptionIsChargedAlthoughTheGroupNeverAnswers() {
    AtomicLong charged = new AtomicLong();
    NodeConnector silent =
        new NodeConnector(
            (broker, api, request, version) -> new CompletableFuture<>(),
            new BrokerId(1),
            new ManualClock(0));
    PolledGroupMember member =
        PolledGroupMember.subscribe(
            new PolledGroupMember.Options(silent, "g", true, false, topic -> null, charged::set),
            Set.of(),
            Materializer.matFromSystem(actors.system()));
    Set<String> topics =
        IntStream.range(0, 3_000).mapToObj(i -> "t".repeat(200) + i).collect(Collectors.toSet());

    var _ = member.resubscribe(topics);

    long retained = RetainedHeap.of(topics);
    Patience.awaitAsserted(
        () -> assertThat(charged.get()).isCloseTo(retained, withinPercentage(20)));
  }
}
