package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.cluster.ClusterSettings.VoterAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The voters of the last metadata or discovery, in a file of the first log directory. With them a
 * node finds the cluster at its next start: a majority of them is enough then. They count until the
 * operator changes the settings that name voters, or the addresses at which the node asks.
 */
public final class KnownVoters {
  /** Not named like Ritsem's own data: a node that has only this file has never run. */
  private static final String FILE = "quorum-voters";

  private final Disk disk;
  private final Settings settings;
  private final List<NodeAddress> toAsk;
  private final Path file;

  /**
   * The lines of the file.
   *
   * @param voters in the form of {@code controller.quorum.voters}
   * @param basis the settings for which they count; empty if the file is cut short
   */
  private record Content(String voters, Optional<String> basis) {}

  /**
   * @throws SettingsException if the settings contradict each other
   */
  public KnownVoters(Disk disk, Settings settings) {
    this.disk = disk;
    this.settings = settings;
    this.toAsk = QuorumRoles.toAsk(settings);
    this.file = file(settings);
  }

  /** Whether the settings only have addresses of voters. */
  public static boolean areElsewhere(Settings settings) {
    return !QuorumRoles.toAsk(settings).isEmpty();
  }

  /** Whether the voters in these settings come from the file. */
  static boolean areFound(Settings settings) {
    return settings
        .source(ClusterSettings.VOTERS)
        .filter(file(settings).toString()::equals)
        .isPresent();
  }

  private static Path file(Settings settings) {
    return LogSettings.directories(settings).get(0).resolve(FILE);
  }

  /** Whether the settings name the voters, or this node has found them. */
  public boolean areKnown() throws IOException {
    return toAsk.isEmpty() || found().isPresent();
  }

  /**
   * The settings with which the node runs: with the voters in the file, and with a listener for
   * heartbeats if it is only a controller.
   */
  public Settings settings() throws IOException {
    Optional<String> found = found();
    return ClusterSettings.withHeartbeatListener(
        found.isEmpty() ? settings : settings.overriddenBy(values(found.get()), file.toString()));
  }

  /** A node that controls by its settings still does when it is no voter any more. */
  private Map<Setting<?>, String> values(String voters) {
    Map<Setting<?>, String> values = new HashMap<>(Map.of(ClusterSettings.VOTERS, voters));
    BrokerId self = NodeIdentity.nodeId(settings);
    boolean listed =
        QuorumRoles.ownServer(settings).isPresent()
            || (toAsk.isEmpty()
                && QuorumRoles.voters(settings, self).stream()
                    .anyMatch(voter -> voter.id().equals(self)));
    if (listed && settings.get(ClusterSettings.PROCESS_ROLES).isEmpty()) {
      values.put(ClusterSettings.PROCESS_ROLES, "broker,controller");
    }
    return values;
  }

  /** The addresses at which the node asks. */
  public List<NodeAddress> toAsk() {
    return toAsk;
  }

  /** What the node needs for asking. */
  public ClusterSettings whileUnknown(BrokerId self) {
    return ClusterSettings.withoutVoters(settings, self, toAsk);
  }

  /** Keeps the voters for the next start. */
  public void write(List<VoterAddress> voters) throws IOException {
    String basis = areFound(settings) ? read().basis().orElse("") : basis();
    String text =
        voters.stream()
            .map(voter -> voter.id() + "@" + voter.address())
            .collect(Collectors.joining(","));
    AtomicFile.replaceDurably(disk, file, text + "\n" + basis);
  }

  /**
   * Checks a node whose settings name no cluster. With other voters it would wait for them forever.
   *
   * @throws SettingsException with the settings that it lacks, if the file has other voters
   */
  public void checkStandalone(BrokerId self) throws IOException {
    if (!disk.exists(file)) {
      return;
    }
    Content content = read();
    String ownEntry = self + "@";
    if (Arrays.stream(content.voters().split(",", -1))
        .allMatch(voter -> voter.startsWith(ownEntry))) {
      return;
    }
    String basis = content.basis().orElse(ClusterSettings.VOTERS.name() + "=" + content.voters());
    String onlyVoter = ClusterSettings.VOTERS.name() + "=" + ownEntry;
    String address =
        basis.startsWith(onlyVoter) && !basis.contains(",")
            ? "--set %s=%s "
                .formatted(ClusterSettings.ADDRESS.name(), basis.substring(onlyVoter.length()))
            : "";
    throw new SettingsException(
        ("node %s belongs to a cluster with the voters %s (%s), but is configured as a"
                + " standalone node. Start it with its previous settings, including: %s--set %s")
            .formatted(self, content.voters(), file, address, basis));
  }

  /** Lets the next start ask again. */
  public void forget() throws IOException {
    disk.delete(file);
  }

  /** The voters in the file, unless the settings have changed since. */
  private Optional<String> found() throws IOException {
    if (!disk.exists(file)) {
      return Optional.empty();
    }
    Content content = read();
    return content.basis().filter(basis()::equals).map(_ -> content.voters());
  }

  private Content read() throws IOException {
    String[] lines = AtomicFile.readText(disk, file).strip().split("\n", 2);
    return new Content(lines[0], lines.length == 1 ? Optional.empty() : Optional.of(lines[1]));
  }

  private String basis() {
    List<String> voters = settings.get(ClusterSettings.VOTERS);
    return voters.isEmpty()
        ? QuorumRoles.BOOTSTRAP_SERVERS.name()
            + "="
            + String.join(",", settings.get(QuorumRoles.BOOTSTRAP_SERVERS))
        : ClusterSettings.VOTERS.name() + "=" + String.join(",", voters);
  }
}
