package dev.ritsem.tool.cli.connect;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.connect.ConnectDirectory;
import dev.ritsem.tool.connect.LibraryException;
import dev.ritsem.tool.connect.LibraryResolver;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a command gets libraries from. */
final class RepositoryOption {
  @Option(
      names = "--repository",
      paramLabel = "URL",
      description =
          "A Maven repository for downloads (default: Maven Central, or its mirror in"
              + " ~/.m2/settings.xml).")
  private @Nullable URI repository;

  /** Something that needs libraries. */
  interface Installation<T> {
    T run(LibraryResolver resolver) throws IOException;
  }

  /** Downloads the libraries of Kafka Connect if the directory does not have them. */
  void prepare(ConnectDirectory directory, PrintWriter err) throws IOException {
    if (!directory.hasRuntime()) {
      install(
          directory,
          "Kafka Connect " + ConnectDirectory.VERSION,
          err,
          resolver -> {
            directory.installRuntime(resolver);
            return directory;
          });
    }
  }

  /**
   * Installs something, and shows the progress.
   *
   * @param subject for the user
   */
  <T> T install(
      ConnectDirectory directory, String subject, PrintWriter err, Installation<T> installation)
      throws IOException {
    Files.createDirectories(directory.root());
    DownloadReport report = new DownloadReport(new StatusLine(err), subject);
    Path home = Path.of(System.getProperty("user.home"));
    try (LibraryResolver resolver = new LibraryResolver(home, repository, report)) {
      T result = installation.run(resolver);
      report.finish();
      return result;
    } catch (LibraryException e) {
      if (e.isUnknown()) {
        throw new ToolException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
      }
      throw new ToolException(
          ExitCode.FAILED,
          ("%s%nSpecify a reachable repository with --repository URL, or unpack the archive "
                  + "built by `mvn package -Pconnect` as %s (see "
                  + "docs/guides/install/archive.md)")
              .formatted(e.getMessage(), directory.root()),
          e);
    }
  }
}
