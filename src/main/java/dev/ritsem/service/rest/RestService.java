package dev.ritsem.service.rest;

import dev.ritsem.config.Setting;
import dev.ritsem.config.SettingsCatalogue;
import dev.ritsem.model.IdleThreads;
import dev.ritsem.service.Service;
import dev.ritsem.service.ServiceContext;
import java.util.List;

/** Kafka over HTTP, for programs without a client of its protocol. */
public final class RestService implements Service {
  /** The client id of all HTTP clients. */
  static final String CLIENT_ID = "http";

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

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(new SettingsCatalogue.Section("Records over HTTP", "", List.of(PORT)));
  }

  @Override
  public void start(ServiceContext node) {
    RestPaths paths = new RestPaths(node, IdleThreads.of("ritsem-rest", THREADS));
    node.onStop("records over HTTP", paths::close);
    node.serve("records over HTTP", PORT, PREFIX, paths::below);
  }
}
