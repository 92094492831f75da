package dev.ritsem.client.internal.connect;

import java.net.http.HttpClient;
import java.time.Duration;

/** The one HTTP client for all workers of Kafka Connect. Its threads start with its first use. */
public final class WorkerHttp {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  public static final HttpClient CLIENT =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .followRedirects(HttpClient.Redirect.NEVER)
          .connectTimeout(CONNECT_TIMEOUT)
          .build();

  private WorkerHttp() {}
}
