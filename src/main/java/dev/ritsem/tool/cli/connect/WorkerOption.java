package dev.ritsem.tool.cli.connect;

import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.client.internal.connect.WorkerCredentials;
import dev.ritsem.tool.connect.ConnectDirectory;
import java.io.IOException;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which worker of Kafka Connect a command talks to. */
public final class WorkerOption {
  private static final URI DEFAULT = URI.create("http://127.0.0.1:8083");

  @Option(
      names = "--worker",
      paramLabel = "URL",
      description =
          "REST API URL of a Kafka Connect worker (default: the worker running in "
              + "./connect, otherwise http://127.0.0.1:8083).")
  private @Nullable URI url;

  /** The chosen worker, or that of the default directory. */
  public ConnectRest rest() throws IOException {
    return rest(new DirectoryOption().directory());
  }

  /** Any account of the machine may listen at the default address, so that gets no password. */
  ConnectRest rest(ConnectDirectory directory) throws IOException {
    boolean isKnown =
        url != null
            || ProgramFile.read(directory, ConnectWorker.NAME)
                .filter(worker -> !worker.running().isEmpty())
                .isPresent();
    return isKnown ? rest(url(directory), directory) : new ConnectRest(url(directory), null);
  }

  /** A worker with the credentials of a directory. */
  static ConnectRest rest(URI url, ConnectDirectory directory) throws IOException {
    return new ConnectRest(url, WorkerCredentials.read(directory.root()).orElse(null));
  }

  /** The address of the chosen worker, or of that in this directory. */
  URI url(ConnectDirectory directory) throws IOException {
    return url != null
        ? url
        : ProgramFile.read(directory, ConnectWorker.NAME)
            .map(worker -> URI.create(worker.address()))
            .orElse(DEFAULT);
  }
}
