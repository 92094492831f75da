package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.feature.FeatureRequest.Direction;
import dev.ritsem.broker.metadata.feature.FeatureRequest.FeatureUpdate;
import dev.ritsem.broker.metadata.feature.FeatureRequest.UpdateFeatures;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FinalizedFeaturesTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(1);

  @Test
  void aNewClusterHasEveryFeature() {
    assertThat(FeaturesImage.of(cluster.image).finalized())
        .isEqualTo(
            Map.of(
                "eligible.leader.replicas.version", (short) 1,
                "group.version", (short) 1,
                "kraft.version", (short) 1,
                "metadata.version", (short) 30,
                "share.version", (short) 2,
                "streams.version", (short) 1,
                "transaction.version", (short) 2));
  }

  @Test
  void aClusterThatIsOlderThanAFeatureGetsItFromItsNextController() {
    Map<String, Short> older = new HashMap<>(FeaturesImage.of(cluster.image).finalized());
    older.remove("transaction.version");
    cluster.image = cluster.image.with(FeaturesImage.PART, new FeaturesImage(older));

    cluster.commit(cluster.core.start(cluster.image, ClusterFixture.CLUSTER_ID, new BrokerId(0)));

    assertThat(FeaturesImage.of(cluster.image).finalized())
        .containsEntry("transaction.version", (short) 2);
  }

  @ParameterizedTest
  @ValueSource(shorts = {0, 1})
  void anExistingLevelIsNotChanged(short level) {
    update("transaction.version", level, Direction.DOWNGRADE);
    FeaturesImage before = FeaturesImage.of(cluster.image);
    assertThat(before.finalized()).containsEntry("transaction.version", level);

    cluster.commit(cluster.core.start(cluster.image, ClusterFixture.CLUSTER_ID, new BrokerId(0)));

    assertThat(FeaturesImage.of(cluster.image)).isEqualTo(before);
  }

  @Test
  void levelsChangeOnlyInTheDirectionAndRangeThatAreAllowed() {
    assertRefused("transaction.version", 1, Direction.UPGRADE, "Can't downgrade the version");
    assertRefused("transaction.version", 3, Direction.UPGRADE, "only supports versions 0-2");
    assertRefused("transaction.version", -1, Direction.DOWNGRADE, "cannot be less than 0");
    assertRefused("kraft.version", 0, Direction.DOWNGRADE, "only supports versions 1-1");
    assertRefused("other.version", 1, Direction.UPGRADE, "does not support this feature");
    assertRefused("transaction.version", 1, null, "does not support the given upgrade type");
    update("transaction.version", (short) 1, Direction.DOWNGRADE);
    assertRefused("transaction.version", 2, Direction.DOWNGRADE, "Can't downgrade to a newer");
  }

  /** What {@code kafka-features upgrade --release-version} sends, the last step of an upgrade. */
  @Test
  void aClusterOfAnOlderKafkaCanBeFinalisedAtANewerRelease() {
    Map<String, Short> kafka42 =
        Map.of(
            "eligible.leader.replicas.version", (short) 1,
            "group.version", (short) 1,
            "kraft.version", (short) 1,
            "metadata.version", (short) 29,
            "share.version", (short) 1,
            "streams.version", (short) 1,
            "transaction.version", (short) 2);
    cluster.image = cluster.image.with(FeaturesImage.PART, new FeaturesImage(kafka42));
    Map<String, Short> kafka43 = new HashMap<>(kafka42);
    kafka43.put("metadata.version", (short) 30);

    update(kafka43);

    assertThat(FeaturesImage.of(cluster.image).finalized()).isEqualTo(kafka43);
  }

  @Test
  void theMetadataVersionGoesBackOnlyWhereKafkasWould() {
    assertRefused("metadata.version", 29, Direction.DOWNGRADE, "downgrade from 30 to 29");
    assertRefused("metadata.version", 34, Direction.UPGRADE, "only supports versions 7-33");
    update("metadata.version", (short) 31, Direction.UPGRADE);
    update("metadata.version", (short) 30, Direction.DOWNGRADE);
    assertThat(FeaturesImage.of(cluster.image).finalized())
        .containsEntry("metadata.version", (short) 30);
  }

  private void assertRefused(
      String feature, int level, @Nullable Direction direction, String reason) {
    assertThatThrownBy(() -> update(feature, (short) level, direction))
        .isInstanceOf(WireException.class)
        .hasMessageContaining(reason);
  }

  private void update(Map<String, Short> levels) {
    update(
        levels.entrySet().stream()
            .map(one -> new FeatureUpdate(one.getKey(), one.getValue(), Direction.UPGRADE))
            .toList());
  }

  private void update(String feature, short level, @Nullable Direction direction) {
    update(List.of(new FeatureUpdate(feature, level, direction)));
  }

  private void update(List<FeatureUpdate> updates) {
    cluster.commit(cluster.core.decide(cluster.image, new UpdateFeatures(updates, false)));
  }
}
