package dev.ritsem.broker.server.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metadata.config.BrokerConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.metadata.config.ConfigEvent.BrokerConfigsChanged;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.node.internal.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReconfigurablePluginsTest {
  private static final BrokerId SELF = new BrokerId(1);

  /** Takes changes of one setting, and remembers its values. */
  private static final class Plugin implements Reconfigurable {
    private final String setting;
    private final List<Object> values = new ArrayList<>();

    Plugin(String setting) {
      this.setting = setting;
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public Set<String> reconfigurableConfigs() {
      return Set.of(setting);
    }

    @Override
    public void validateReconfiguration(Map<String, ?> configs) {
      if ("bad".equals(configs.get(setting))) {
        throw new ConfigException("it is bad");
      }
    }

    @Override
    public void reconfigure(Map<String, ?> configs) {
      values.add(String.valueOf(configs.get(setting)));
    }
  }

  private final ImagePublisher images = new ImagePublisher();
  private final EffectiveSettings settings =
      new EffectiveSettings(
          NodeSettings.of(Map.of()),
          new DynamicBrokerSettings(NodeSettings.catalogue().settings()),
          images,
          SELF);
  private final ReconfigurablePlugins plugins =
      new ReconfigurablePlugins(settings, NodeSettings.catalogue(), Runnable::run);
  private ClusterImage image = ClusterImage.EMPTY;

  @Test
  void aPluginLearnsOfItsChangedSettingsAndNoOthers() {
    Plugin own = new Plugin("example.limit");
    Plugin ofNode = new Plugin("log.retention.ms");
    plugins.add(own);
    plugins.add(ofNode);

    change(null, Map.of("example.limit", "1"), Set.of());
    change(SELF, Map.of("example.limit", "2"), Set.of());
    change(new BrokerId(2), Map.of("example.limit", "9"), Set.of());
    change(SELF, Map.of("log.retention.ms", "5000"), Set.of());
    change(SELF, Map.of(), Set.of("example.limit"));

    assertThat(own.values).containsExactly("1", "2", "1");
    assertThat(ofNode.values).containsExactly("5000");
  }

  @Test
  void aPluginLearnsOfWhatWasChangedBeforeTheStart() {
    change(null, Map.of("example.limit", "1"), Set.of());
    Plugin plugin = new Plugin("example.limit");
    plugins.add(plugin);

    assertThat(plugin.values).containsExactly("1");
  }

  @Test
  void changesThatWaitForASlowPluginTakeOneThread() {
    List<Runnable> waiting = new ArrayList<>();
    Plugin plugin = new Plugin("example.limit");
    new ReconfigurablePlugins(settings, NodeSettings.catalogue(), waiting::add).add(plugin);

    for (int limit = 1; limit <= 100; limit++) {
      change(null, Map.of("example.limit", Integer.toString(limit)), Set.of());
    }

    assertThat(waiting).hasSize(1);
    waiting.get(0).run();
    assertThat(plugin.values).containsExactly("100");
  }

  @Test
  void aPluginMayRefuseAChange() {
    Plugin plugin = new Plugin("example.limit");
    plugins.add(plugin);

    plugins.check(set("example.limit", "good"));
    assertThatThrownBy(() -> plugins.check(set("example.limit", "bad")))
        .isInstanceOf(WireException.class)
        .hasMessageContaining("it is bad");
    change(null, Map.of("example.limit", "bad"), Set.of());
    change(null, Map.of("example.limit", "good"), Set.of());

    assertThat(plugin.values).as("accepted settings").containsExactly("good");
  }

  @Test
  void aSettingThatNeedsARestartIsRefused() {
    assertThatThrownBy(() -> plugins.add(new Plugin("log.dirs")))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("log.dirs: changing these settings requires a restart");
  }

  private static BrokerConfigAlteration set(String name, String value) {
    return new BrokerConfigAlteration(
        null, List.of(new ConfigOperation(name, OperationType.SET, value)), false);
  }

  private void change(@Nullable BrokerId broker, Map<String, String> set, Set<String> removed) {
    image = image.apply(new BrokerConfigsChanged(broker, set, removed));
    images.publish(image);
  }
}
