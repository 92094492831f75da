package dev.ritsem.tool.cli.secure;

import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.SecureFiles;
import dev.ritsem.tool.cli.output.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Replaces the certificates of all nodes by new ones for the same hosts. */
@Command(
    name = "renew",
    description =
        "Generate new keys and certificates for all nodes. Running nodes reload them within seconds.",
    footer = {
      "",
      "Existing connections remain open. 'ritsem secure status' shows when certificates expire.",
      "",
      "Examples:",
      "  ritsem secure renew",
      "  scp secure/nodes/a.example/node.pem a.example:secure/    for a node on another machine"
    })
final class SecureRenewCommand extends ActionCommand {
  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "The directory created by 'secure init' (default: ./secure).")
  private Path directory = Path.of(SecureFiles.DEFAULT_DIRECTORY);

  @Override
  public Integer call() throws IOException, GeneralSecurityException, InterruptedException {
    SecureFiles files = SecureFiles.existing(directory);
    if (!Files.exists(files.authorityKey())) {
      throw new ToolException(
          ExitCode.USAGE,
          "the CA key %s is missing: restore it, or run this command where you ran 'secure init'"
              .formatted(files.authorityKey()));
    }
    try (CertificateAuthority authority =
        CertificateAuthority.read(SecureFiles.secret(), files.authority(), files.authorityKey())) {
      for (SecureFiles node : files.nodes()) {
        node.replaceNodeKey(authority.nodeKey(hosts(node.nodeKey())));
        Instant expires = CertificateFile.read(node.nodeKey()).end();
        result(
            new JsonObject()
                .with("file", node.nodeKey())
                .with("result", "renewed")
                .with("expires", expires));
        out()
            .printf(
                "Renewed %s until %s%s.%n",
                node.nodeKey(),
                expires.atOffset(ZoneOffset.UTC).toLocalDate(),
                node.equals(files)
                    ? ""
                    : "; copy it to %s".formatted(node.directory().getFileName()));
      }
    }
    return ExitCode.OK;
  }

  /** The same as in the present certificate. */
  private static List<String> hosts(Path nodeKey) {
    List<String> hosts;
    try {
      hosts = CertificateFile.read(nodeKey).hosts();
    } catch (ToolException e) {
      throw damaged(nodeKey, e);
    }
    if (hosts.isEmpty()) {
      throw damaged(nodeKey, null);
    }
    return hosts;
  }

  private static ToolException damaged(Path nodeKey, @Nullable Throwable cause) {
    String text =
        ("%s contains no node certificate. Delete it and repeat the original 'secure init'"
                + " to create a new one")
            .formatted(nodeKey);
    return cause == null
        ? new ToolException(ExitCode.FAILED, text)
        : new ToolException(ExitCode.FAILED, text, cause);
  }
}
