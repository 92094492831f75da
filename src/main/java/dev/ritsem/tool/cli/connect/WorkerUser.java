package dev.ritsem.tool.cli.connect;

import dev.ritsem.client.Admin;
import dev.ritsem.client.internal.connect.WorkerCredentials;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.SecureFiles;
import dev.ritsem.tool.connect.ClientLogin;
import dev.ritsem.tool.connect.ConnectDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Chooses the user as which a worker logs in. Connectors can do all that this user can, and can
 * read its password, so it is never an administrator.
 */
final class WorkerUser {

  private final ClusterSession cluster;
  private final Admin admin;
  private final ConnectDirectory directory;
  private final PrintWriter out;

  /**
   * @param cluster has the login of the command
   */
  WorkerUser(ClusterSession cluster, ConnectDirectory directory, PrintWriter out) {
    this.cluster = cluster;
    this.admin = cluster.admin();
    this.directory = directory;
    this.out = out;
  }

  /** The credentials of a directory, which are created at its first start. */
  WorkerCredentials credentials(ClientLogin given) throws IOException {
    Optional<WorkerCredentials> known = WorkerCredentials.read(directory.root());
    if (known.isPresent()) {
      return known.get();
    }
    if (isAdministrator(given) && exists()) {
      throw new ToolException(
          ExitCode.FAILED,
          ("user %s already exists. Copy %s from the directory of another worker to %s, or "
                  + "remove the user: %s")
              .formatted(
                  WorkerCredentials.USER,
                  WorkerCredentials.FILE,
                  directory.root(),
                  Launcher.commandLine("users", "remove", WorkerCredentials.USER)));
    }
    String password = SecureFiles.secret();
    SecureFiles.writeWhole(
        directory.root().resolve(WorkerCredentials.FILE),
        WorkerCredentials.SETTING + "=" + password + "\n");
    return new WorkerCredentials(password);
  }

  /**
   * The login of the worker: that of the command, unless that is an administrator's.
   *
   * @param settings of the worker, with the names of its topics and its group
   */
  ClientLogin login(
      ClientLogin given, WorkerCredentials credentials, Map<String, String> settings) {
    if (!isAdministrator(given)) {
      return given;
    }
    ScramMechanism mechanism = ScramMechanism.fromMechanismName(given.mechanism());
    if (mechanism == ScramMechanism.UNKNOWN) {
      throw new ToolException(
          ExitCode.USAGE,
          "a worker must not authenticate as an administrator, and this command can only "
              + "create SCRAM users. Provide the credentials of a less privileged user: "
              + "--command-config FILE");
    }
    if (!exists()) {
      allow(settings);
      cluster.await(
          admin.setPassword(WorkerCredentials.USER, credentials.password(), Set.of(mechanism)));
      out.printf(
          "Created the user %s with access to the worker's internal topics only. Grant it "
              + "access to your connectors' topics:%n  %s%n",
          WorkerCredentials.USER,
          Launcher.commandLine(
              "acls",
              "allow",
              "--user",
              WorkerCredentials.USER,
              "--create",
              "shop.*",
              "--write",
              "shop.*",
              "--read",
              "shop.*"));
      out.flush();
    }
    return given.as(credentials);
  }

  private boolean isAdministrator(ClientLogin given) {
    return given.hasCredentials()
        && cluster.await(admin.describeClusterOperations()).contains(AclOperation.ALTER);
  }

  private boolean exists() {
    return !cluster.await(admin.describeUsers(List.of(WorkerCredentials.USER))).isEmpty();
  }

  private void allow(Map<String, String> settings) {
    List<AclBinding> acls = new ArrayList<>();
    for (String kind : List.of("config", "offset", "status")) {
      ResourcePattern topic =
          new ResourcePattern(
              ResourceType.TOPIC,
              Objects.requireNonNull(settings.get(kind + ".storage.topic")),
              PatternType.LITERAL);
      Stream.of(
              AclOperation.CREATE,
              AclOperation.READ,
              AclOperation.WRITE,
              AclOperation.DESCRIBE_CONFIGS)
          .forEach(operation -> acls.add(acl(topic, operation)));
    }
    String group = Objects.requireNonNull(settings.get("group.id"));
    acls.add(
        acl(
            new ResourcePattern(ResourceType.GROUP, group, PatternType.LITERAL),
            AclOperation.READ));
    // Connect names the groups of sinks, and the transactions of exactly-once sources, like this.
    acls.add(
        acl(
            new ResourcePattern(ResourceType.GROUP, "connect-", PatternType.PREFIXED),
            AclOperation.READ));
    for (String prefix : List.of("connect-cluster-" + group, group + "-")) {
      acls.add(
          acl(
              new ResourcePattern(ResourceType.TRANSACTIONAL_ID, prefix, PatternType.PREFIXED),
              AclOperation.WRITE));
    }
    try {
      cluster.await(admin.createAcls(acls));
    } catch (SecurityDisabledException e) {
      out.println("The cluster has no authorizer, so the worker can use all topics.");
    }
  }

  private static AclBinding acl(ResourcePattern resource, AclOperation operation) {
    return new AclBinding(
        resource,
        new AccessControlEntry(
            "User:" + WorkerCredentials.USER, "*", operation, AclPermissionType.ALLOW));
  }
}
