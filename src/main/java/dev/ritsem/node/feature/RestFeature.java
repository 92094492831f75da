package dev.ritsem.node.feature;

import akka.Done;
import dev.ritsem.config.Setting;
import dev.ritsem.config.SettingsCatalogue;
import dev.ritsem.http.rest.RestPaths;
import dev.ritsem.model.IdleThreads;
import dev.ritsem.model.PatternThread;
import java.util.List;

/** Kafka over HTTP, for programs without a client of its protocol. */
public final class RestFeature implements Feature {
  /** Where the paths are at the console's address; Confluent's servers have them there, too. */
  private static final String PREFIX = "/kafka";

  private static final int THREADS = 2;
  private static final int PORT_MAX = 65_535;

  private static final Setting<Integer> PORT =
      Setting.ofInt("ritsem.rest.port", 8_082)
          .between(0, PORT_MAX)
          .documentation(
              "Port at which programs without a Kafka client write and read records, at the host of"
                  + " ritsem.http.address. 0: only below /kafka at that address. It is there, too,"
                  + " if another program uses the port.")
          .build();

  private final HttpFeature http;
  private final RegistryFeature registry;

  /**
   * @param http serves the paths
   * @param registry gets requests to consumers of this node from other nodes
   */
  public RestFeature(HttpFeature http, RegistryFeature registry) {
    this.http = http;
    this.registry = registry;
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(new SettingsCatalogue.Section("Records over HTTP", "", List.of(PORT)));
  }

  @Override
  public void start(NodeContext node) {
    if (http.isServed(node)) {
      RestPaths paths =
          new RestPaths(
              new RestPaths.Parts(
                  node.nodeId(),
                  node.images(),
                  node.cluster().brokers(),
                  () -> node.handlers().services().quotas(),
                  NodeSchemas.decoders(node),
                  node.clock(),
                  () -> node.machine().sources().ids().nextUuid().toString(),
                  PatternThread.start(),
                  IdleThreads.of("ritsem-rest", THREADS)));
      node.shutdown()
          .onUnbind(
              "consumers over HTTP", () -> paths.close().thenApply(done -> Done.getInstance()));
      registry.add(paths.consumers());
      http.add(node, "records over HTTP", PORT, PREFIX, paths::below);
    }
  }
}
