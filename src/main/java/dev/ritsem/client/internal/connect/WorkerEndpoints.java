package dev.ritsem.client.internal.connect;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The node settings that name the Kafka Connect workers and their password. */
public final class WorkerEndpoints {
  private static final Pattern ADDRESS =
      Pattern.compile("([\\w.-]{1,255}|\\[[\\da-fA-F:.]{1,45}]):([1-9]\\d{0,4})");

  private static final int PORT_MAX = 65_535;

  /** A request may try each. One is enough, because it responds for all of its cluster. */
  private static final int WORKERS_MAX = 20;

  public static final Setting<List<String>> WORKERS =
      Setting.ofList("ritsem.connect.workers", List.of())
          .dynamic()
          .rule(
              "up to " + WORKERS_MAX + " addresses of the form host:port",
              all -> all.size() <= WORKERS_MAX && all.stream().allMatch(WorkerEndpoints::isAddress))
          .documentation(
              "The workers of a Kafka Connect cluster. Nodes proxy its REST API at /connect for"
                  + " users with the Describe or Alter ACL on the cluster. Each request goes to"
                  + " the first reachable worker.")
          .build();

  public static final Setting<String> PASSWORD =
      Setting.ofPassword(WorkerCredentials.SETTING)
          .dynamic()
          .documentation(
              "The password of these workers, from the file "
                  + WorkerCredentials.FILE
                  + " in their directory.")
          .build();

  private WorkerEndpoints() {}

  private static boolean isAddress(String text) {
    Matcher address = ADDRESS.matcher(text);
    return address.matches() && Integer.parseInt(address.group(2)) <= PORT_MAX;
  }

  /** The setting with the addresses. */
  public static Section section() {
    return new Section("Kafka Connect proxy", "", List.of(WORKERS, PASSWORD));
  }

  /** Clients for the workers in the settings; none if these name none. */
  public static List<ConnectRest> clients(Settings settings) {
    return settings.get(WORKERS).stream()
        .map(worker ->
            new ConnectRest(URI.create("http://" + worker), credentials(settings).orElse(null)))
        .toList();
  }

  /** Empty if no password is set. */
  public static Optional<WorkerCredentials> credentials(Settings settings) {
    return settings.optional(PASSWORD).map(WorkerCredentials::new);
  }
}
