package dev.ritsem.tool.cli.secure;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.connection.SecureFiles;
import dev.ritsem.tool.cli.output.Columns;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.wire.transport.ConnectionSecurity;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows when certificates expire. */
@Command(
    name = "status",
    description = "Show when certificates expire. Exits with 1 if any expires within 30 days.")
final class SecureStatusCommand extends RitsemCommand {
  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "The directory created by 'secure init' (default: ./secure).")
  private Path directory = Path.of(SecureFiles.DEFAULT_DIRECTORY);

  @Mixin private OutputOption output = new OutputOption();

  @Override
  public Integer call() {
    SecureFiles files = SecureFiles.existing(directory);
    List<CertificateFile> certificates = new ArrayList<>();
    certificates.add(CertificateFile.read(files.authority()));
    files.nodes().forEach(node -> certificates.add(CertificateFile.read(node.nodeKey())));
    Instant now = Instant.now();
    new Columns<CertificateFile>()
        .with("certificate", "certificate", CertificateFile::file)
        .with("expires", "expires", one -> one.end().atOffset(ZoneOffset.UTC).toLocalDate())
        .with("days", "days", one -> Duration.between(now, one.end()).toDays())
        .with("hosts", "hosts", CertificateFile::hosts)
        .print(certificates, output, out());
    if (certificates.stream()
        .allMatch(one -> now.plus(ConnectionSecurity.EXPIRY_NOTICE).isBefore(one.end()))) {
      return ExitCode.OK;
    }
    err().println("Renew them with: " + Launcher.commandLine("secure", "renew"));
    return ExitCode.FAILED;
  }
}
