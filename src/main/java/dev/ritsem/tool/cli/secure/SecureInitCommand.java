package dev.ritsem.tool.cli.secure;

import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.SecureFiles;
import dev.ritsem.tool.cli.output.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes all that a secured node or cluster needs; what exists already stays as it is. */
@Command(
    name = "init",
    description =
        "Generate certificates, an admin user and configuration files for a secured node or cluster.",
    footer = {
      "",
      "All files are written to ./secure and are readable only by you. Existing keys are kept, so you",
      "can run the command again with more hosts to add nodes to the same cluster.",
      "",
      "Examples:",
      "  ritsem secure init                            for this machine",
      "  ritsem secure init a.example b.example        also for nodes on these two hosts"
    })
final class SecureInitCommand extends ActionCommand {
  private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_512;
  private static final int ITERATIONS = 8_192;

  @Parameters(
      paramLabel = "HOST",
      description = "Names or addresses of other machines that will run nodes.")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "The output directory (default: ./secure).")
  private Path directory = Path.of(SecureFiles.DEFAULT_DIRECTORY);

  @Option(
      names = "--admin",
      paramLabel = "NAME",
      description = "The name of the initial superuser (default: admin).")
  private String admin = "admin";

  @Override
  public Integer call() throws IOException, GeneralSecurityException, InterruptedException {
    if (!admin.matches("[A-Za-z0-9._-]+")) {
      throw new ToolException(
          ExitCode.USAGE,
          "--admin may contain only letters, digits, dots, underscores and hyphens");
    }
    SecureFiles files = new SecureFiles(directory);
    boolean first = !Files.exists(files.authorityKey());
    List<Path> created = new ArrayList<>();
    files.createDirectory();
    try (CertificateAuthority authority =
        first
            ? CertificateAuthority.create(SecureFiles.secret())
            : CertificateAuthority.read(
                SecureFiles.secret(), files.authority(), files.authorityKey())) {
      if (first) {
        writeShared(files, authority);
      }
      if (makeNodeKey(files, authority, CertificateAuthority.namesOfThisMachine())) {
        created.add(files.nodeKey());
        out().printf("Created %s for this machine.%n", files.nodeKey());
      }
      for (String host : hosts) {
        SecureFiles ofHost = files.node(checked(host));
        if (makeNodeKey(ofHost, authority, CertificateAuthority.namesOf(host))) {
          if (!Files.exists(ofHost.authority())) {
            SecureFiles.write(ofHost.nodeSettings(), Files.readString(files.nodeSettings()));
            SecureFiles.writePublic(ofHost.authority(), Files.readString(files.authority()));
          }
          created.add(ofHost.nodeKey());
          out()
              .printf(
                  "Created %s: copy it to %s as %s.%n",
                  ofHost.directory(), host, SecureFiles.DEFAULT_DIRECTORY);
        } else {
          out().printf("Kept the existing %s.%n", ofHost.directory());
        }
      }
    }
    if (first) {
      explain(files);
    } else if (hosts.isEmpty()) {
      out().printf("Nothing to do: %s is complete.%n", directory);
    }
    result(
        new JsonObject()
            .with("directory", directory)
            .with("createdAuthority", first)
            .with("createdNodeKeys", created)
            .with("clientConfig", files.clientSettings()));
    return ExitCode.OK;
  }

  private static String checked(String host) {
    if (!host.matches("[A-Za-z0-9.:-]+") || host.startsWith(".")) {
      throw new ToolException(
          ExitCode.USAGE, "'%s' is not a valid host name or address".formatted(host));
    }
    return host;
  }

  /** Gives false if the node has a key that is to be kept. */
  private boolean makeNodeKey(SecureFiles files, CertificateAuthority authority, List<String> names)
      throws IOException, GeneralSecurityException, InterruptedException {
    if (Files.exists(files.nodeKey())) {
      return false;
    }
    files.createDirectory();
    files.replaceNodeKey(authority.nodeKey(names));
    return true;
  }

  /** What all nodes and clients of the cluster have in common. The authority's key comes last. */
  private void writeShared(SecureFiles files, CertificateAuthority authority)
      throws IOException, GeneralSecurityException {
    if (Files.exists(files.authority()) || Files.exists(files.nodeSettings())) {
      throw new ToolException(
          ExitCode.USAGE,
          "%s is not empty, but the CA key %s is missing: restore it, or use another --directory"
              .formatted(directory, files.authorityKey().getFileName()));
    }
    String password = SecureFiles.secret();
    String certificate = authority.certificate();
    SecureFiles.write(files.nodeSettings(), nodeSettings(password));
    SecureFiles.write(
        files.clientSettings(),
        """
        # The user %1$s, for Java clients, the streams API and the tools (--command-config).
        security.protocol=SASL_SSL
        sasl.mechanism=%2$s
        sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="%1$s" password="%3$s";
        ssl.truststore.type=PEM
        ssl.truststore.certificates=%4$s
        """
            .formatted(
                admin,
                MECHANISM.mechanismName(),
                password,
                certificate.strip().replaceAll("\\R", "\\\\n")));
    SecureFiles.write(
        files.librdkafkaSettings(),
        """
        # The user %1$s, for kcat (-F) and other clients with librdkafka. Its versions before 2.6.1,
        # as in Debian, fail with SCRAM. PLAIN works with all; TLS protects the password.
        security.protocol=SASL_SSL
        sasl.mechanisms=PLAIN
        sasl.username=%1$s
        sasl.password=%2$s
        ssl.ca.location=%3$s
        """
            .formatted(admin, password, files.authority().toAbsolutePath()));
    SecureFiles.writePublic(files.authority(), certificate);
    SecureFiles.write(files.authorityKey(), authority.key());
  }

  private String nodeSettings(String password) throws GeneralSecurityException {
    ScramFormatter formatter = new ScramFormatter(MECHANISM);
    byte[] salt = formatter.secureRandomBytes();
    Base64.Encoder base64 = Base64.getEncoder();
    return """
    # The same on all nodes; "start --secure" adds the paths of keys and lets PLAINTEXT listeners speak SASL_SSL.
    ssl.keystore.type=PEM
    ssl.truststore.type=PEM
    sasl.enabled.mechanisms=%1$s,PLAIN

    # Inter-node authentication.
    sasl.mechanism.inter.broker.protocol=PLAIN
    listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\
      username="node" password="%2$s" user_node="%2$s";

    # Authorization; manage ACLs with ritsem acls.
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users=User:%3$s;User:node

    # Signs delegation tokens: ritsem tokens.
    delegation.token.secret.key=%7$s

    # Added to the users of a new cluster. The password is hashed.
    ritsem.first.user=%1$s=[name=%3$s,iterations=%4$s,salt=%5$s,saltedpassword=%6$s]
    """
        .formatted(
            MECHANISM.mechanismName(),
            SecureFiles.secret(),
            admin,
            ITERATIONS,
            base64.encodeToString(salt),
            base64.encodeToString(formatter.saltedPassword(password, salt, ITERATIONS)),
            SecureFiles.secret());
  }

  private void explain(SecureFiles files) {
    out()
        .printf(
            """
            Created a certificate authority and the user %s.

            Start a node:  %s
            or a cluster:  %s
            Commands run from here use %s automatically. Java clients use the same file;
            kcat and other librdkafka clients use %s.
            Keep %s in a safe place: anyone who has it can issue node certificates for this cluster.
            """,
            admin,
            Launcher.commandLine("start", "--secure", "--daemon"),
            Launcher.commandLine("cluster", "up", "--secure"),
            files.clientSettings(),
            files.librdkafkaSettings().getFileName(),
            files.authorityKey());
  }
}
