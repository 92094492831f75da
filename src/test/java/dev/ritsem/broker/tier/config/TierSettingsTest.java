package dev.ritsem.broker.tier.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.config.SettingsException;
import dev.ritsem.node.internal.NodeSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings that are read together. */
class TierSettingsTest {
  @Test
  void aTierEnablesTieredStorage() {
    assertThat(TierSettings.isEnabled(NodeSettings.of(Map.of()))).isFalse();
    assertThat(TierSettings.isEnabled(NodeSettings.of(Map.of("ritsem.tier", "/mnt/tier"))))
        .isTrue();
    assertThat(
            TierSettings.isEnabled(
                NodeSettings.of(Map.of("remote.log.storage.system.enable", "true"))))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"gs://bucket/kafka", "http://minio:9000/kafka"})
  void aTierThatNoBuiltInStorageHasIsRefused(String tier) {
    assertThatThrownBy(() -> NodeSettings.of(Map.of("ritsem.tier", tier)))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining(tier)
        .hasMessageContaining("s3://BUCKET/PREFIX or the path of a directory");
  }

  @Test
  void theFormerNameOfTheNumberOfFollowerThreadsCountsAlone() {
    String former = "remote.log.manager.thread.pool.size";
    String name = "remote.log.manager.follower.thread.pool.size";

    assertThat(TierSettings.followerThreads(NodeSettings.of(Map.of(former, "5")))).isEqualTo(5);
    assertThat(TierSettings.followerThreads(NodeSettings.of(Map.of(former, "5", name, "3"))))
        .isEqualTo(3);
  }
}
