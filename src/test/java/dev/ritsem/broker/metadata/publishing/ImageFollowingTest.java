package dev.ritsem.broker.metadata.publishing;

import static dev.ritsem.broker.liveness.SessionFixture.broker;
import static dev.ritsem.broker.liveness.SessionFixture.clusterOf;
import static dev.ritsem.broker.liveness.SessionFixture.registration;
import static dev.ritsem.broker.liveness.SessionFixture.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import dev.ritsem.broker.liveness.SessionFixture;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.config.ConfigEvent.GroupConfigsChanged;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Feed and follower together, over a network that loses, repeats and delays. */
class ImageFollowingTest {
  private static final Path DIRECTORY = Path.of("/data");

  private final ImageFeedCore feed = new ImageFeedCore(ImageFeedCore.KEPT_BYTES_MAX);

  @Test
  void aFollowerReachesTheSameImageFromAnyEarlierOne() throws IOException {
    ClusterImage old = clusterOf(1);
    feed.recovered(old);
    commit(registration(feed.image(), 2), topic("a", 3));
    commit(topic("b", 5));

    ImageFollowerCore behind = new ImageFollowerCore(old);
    assertThat(exchange(behind)).as("events are enough").isEqualTo(1);
    assertThat(behind.image()).isEqualTo(feed.image());

    ImageFollowerCore empty = new ImageFollowerCore(ClusterImage.EMPTY);
    assertThat(exchange(empty)).isEqualTo(1);
    assertThat(empty.image()).isEqualTo(feed.image());
  }

  @Test
  @Tag("pre-merge")
  void aResponseCountsAlthoughItsFetchWasRepeatedMeanwhile() throws IOException {
    feed.recovered(clusterOf(1, 2, 3).apply(topic("large", 60_000)));
    ImageFollowerCore follower = new ImageFollowerCore(ClusterImage.EMPTY);

    for (int part = 0; part < 20 && follower.image().version() == 0; part++) {
      ImageTransferPart slow = answer(follower.fetch());
      ImageTransferPart repeated = answer(follower.fetch());
      follower.fetch();
      follower.take(slow);
      assertThat(follower.isExpected(repeated)).isFalse();
    }

    assertThat(follower.image().equals(feed.image())).isTrue();
  }

  @Test
  void anImageIsEncodedOnceForAllFollowers() {
    feed.recovered(clusterOf(1, 2, 3));

    ImageTransferPart first = answer(new ImageFollowerCore(ClusterImage.EMPTY).fetch());
    ImageTransferPart second = answer(new ImageFollowerCore(ClusterImage.EMPTY).fetch());

    assertThat(second.bytes().array()).isSameAs(first.bytes().array());
  }

  @Test
  void sendsNothingToAnUpToDateFollower() {
    feed.recovered(clusterOf(1));
    ClusterImage ahead = feed.image().apply(topic("x", 1));

    assertThat(feed.answer(request(new ImageFollowerCore(feed.image()).fetch()))).isEmpty();
    assertThat(feed.answer(request(new ImageFollowerCore(ahead).fetch()))).isEmpty();
  }

  @Test
  @Tag("pre-merge")
  void aLargeImageIsSentInParts() throws IOException {
    feed.recovered(clusterOf(1, 2, 3));
    ImageFollowerCore follower = new ImageFollowerCore(feed.image());
    commit(topic("large", 60_000));

    assertThat(exchange(follower)).as("pieces of the one event").isGreaterThan(2);
    assertThat(follower.image()).isEqualTo(feed.image());

    ImageFollowerCore empty = new ImageFollowerCore(ClusterImage.EMPTY);
    assertThat(exchange(empty)).as("pieces of the image").isGreaterThan(2);
    assertThat(empty.image()).isEqualTo(feed.image());
  }

  @Test
  @Tag("pre-merge")
  void aLostTransferStartsAgain() throws IOException {
    feed.recovered(clusterOf(1, 2, 3));
    commit(topic("large", 60_000));
    feed.recovered(feed.image());
    ImageFollowerCore follower = new ImageFollowerCore(ClusterImage.EMPTY);
    follower.take(answer(follower.fetch()));
    commit(topic("more", 1));
    feed.recovered(feed.image());

    exchange(follower);

    assertThat(follower.image()).isEqualTo(feed.image());
  }

  @Test
  @Tag("pre-merge")
  void twoFollowersReceiveALargeImageWhileItChanges() throws IOException {
    feed.recovered(clusterOf(1, 2, 3).apply(topic("large", 60_000)));
    List<ImageFollowerCore> followers =
        List.of(
            new ImageFollowerCore(ClusterImage.EMPTY), new ImageFollowerCore(ClusterImage.EMPTY));

    for (int round = 0; round < 20; round++) {
      for (ImageFollowerCore follower : followers) {
        follower.take(answer(follower.fetch()));
        commit(topic("t" + feed.image().version(), 1));
      }
    }

    assertThat(followers).allSatisfy(one -> assertThat(one.image().version()).isPositive());
  }

  @Test
  void requestsAWholeImageAfterEventsWithAGap() throws IOException {
    feed.recovered(clusterOf(1, 2, 3));
    ClusterImage other = clusterOf(1, 2, 3).apply(topic("a", 1));
    commit(topic("a", 2));
    commit(topic("b", 1));
    ImageFollowerCore follower = new ImageFollowerCore(other);
    ImageTransferPart useless =
        new ImageTransferPart(
            follower.fetch().number(),
            other.version(),
            other.version() + 1,
            3,
            0,
            ByteBuffer.allocate(3));

    assertThatThrownBy(() -> follower.take(useless)).isInstanceOf(IOException.class);
    feed.recovered(feed.image());
    exchange(follower);

    assertThat(follower.image()).isEqualTo(feed.image());
  }

  @Test
  @Tag("pre-merge")
  void followersNeverGoBackAndReachTheNewestImage() {
    Seeds.forEach(ImageFollowingTest.class, 200, this::followUnder);
  }

  private void followUnder(long seed) {
    Random random = Seeds.random(seed);
    ImageFeedCore source = new ImageFeedCore(2_000);
    source.recovered(clusterOf(1, 2, 3));
    ImageFollowerCore follower = new ImageFollowerCore(ClusterImage.EMPTY);
    List<ImageTransferPart> onTheWay = new ArrayList<>();
    long version = 0;
    for (int step = 0; step < 300; step++) {
      switch (random.nextInt(6)) {
        case 0 -> commitTo(source, topic("t" + step, 1 + random.nextInt(40)));
        case 1 -> {
          if (random.nextInt(10) == 0) {
            source.recovered(source.image());
          }
        }
        case 2 -> source.answer(request(follower.fetch())).ifPresent(onTheWay::add);
        default -> {
          if (!onTheWay.isEmpty()) {
            int which = random.nextInt(onTheWay.size());
            takeFrom(follower, onTheWay.get(which));
            if (random.nextInt(4) > 0) {
              onTheWay.remove(which);
            }
          }
        }
      }
      assertThat(follower.image().version()).isGreaterThanOrEqualTo(version);
      version = follower.image().version();
    }
    for (Optional<ImageTransferPart> part = source.answer(request(follower.fetch()));
        part.isPresent();
        part = source.answer(request(follower.fetch()))) {
      takeFrom(follower, part.get());
    }
    assertThat(follower.image()).isEqualTo(source.image());
  }

  @Test
  void theFileReturnsTheLastWrittenImage() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    disk.createDirectories(DIRECTORY);
    ImageFile file = new ImageFile(disk, DIRECTORY);
    assertThat(file.read(SessionFixture.CLUSTER_ID)).isEmpty();

    file.write(clusterOf(1));
    file.write(clusterOf(1, 2));

    assertThat(file.read(SessionFixture.CLUSTER_ID)).contains(clusterOf(1, 2));
    assertThat(file.read("another")).isEmpty();
  }

  @Test
  void aLargeImageIsWrittenInParts() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    disk.createDirectories(DIRECTORY);
    ImageFile file = new ImageFile(disk, DIRECTORY);
    ClusterImage image = clusterOf(1);
    for (int i = 0; i < 200; i++) {
      image =
          image.apply(new GroupConfigsChanged(i + "g".repeat(10_000), Map.of("a", "1"), Set.of()));
    }
    AtomicInteger changes = new AtomicInteger();
    disk.beforeChange(changes::incrementAndGet);

    file.write(image);

    assertThat(changes).hasValueGreaterThan(20);
    assertThat(file.read(SessionFixture.CLUSTER_ID)).contains(image);
  }

  @Test
  void aCorruptFileCountsAsMissing() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    disk.createDirectories(DIRECTORY);
    ImageFile file = new ImageFile(disk, DIRECTORY);
    file.write(clusterOf(1, 2, 3));
    Path path = DIRECTORY.resolve("ritsem-image");
    int size;
    try (var content = disk.open(path)) {
      size = (int) content.size();
    }
    for (int position = 3; position < size; position += 61) {
      flip(disk, path, position);
      assertThat(file.read(SessionFixture.CLUSTER_ID)).as("byte %d", position).isEmpty();
      flip(disk, path, position);
    }
    assertThat(file.read(SessionFixture.CLUSTER_ID)).isPresent();
  }

  private static void flip(SimulatedDisk disk, Path path, int position) throws IOException {
    try (var content = disk.open(path)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      content.read(one, position);
      one.put(0, (byte) ~one.get(0)).flip();
      content.write(one, position);
    }
  }

  private void commit(MetadataEvent... events) {
    commitTo(feed, events);
  }

  private static void commitTo(ImageFeedCore to, MetadataEvent... events) {
    to.committed(List.of(events), to.image().applyAll(List.of(events)));
  }

  private int exchange(ImageFollowerCore follower) throws IOException {
    int pieces = 0;
    for (Optional<ImageTransferPart> part = feed.answer(request(follower.fetch()));
        part.isPresent();
        part = feed.answer(request(follower.fetch()))) {
      assertThat(part.get().bytes().remaining()).isLessThanOrEqualTo(ImageTransferPart.BYTES_MAX);
      follower.take(part.get());
      pieces++;
    }
    return pieces;
  }

  private ImageTransferPart answer(ImageFollowerCore.Fetch fetch) {
    return feed.answer(request(fetch)).orElseThrow();
  }

  private static void takeFrom(ImageFollowerCore follower, ImageTransferPart part) {
    try {
      follower.take(part);
    } catch (IOException e) {
      throw new AssertionError("an honest feed sent what cannot be used", e);
    }
  }

  @SuppressWarnings("NullAway") // Nobody answers to it here.
  private static ImageFetchRequest request(ImageFollowerCore.Fetch fetch) {
    ActorRef<ImageTransferPart> nobody = null;
    return new ImageFetchRequest(
        broker(1), fetch.number(), fetch.version(), fetch.transfer(), fetch.offset(), nobody);
  }
}
