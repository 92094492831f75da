package dev.ritsem.tool.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LibraryResolverTest {
  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({
    "404, org.example:conector, true",
    "404, org.example:connector:9.9, true",
    "404, connector, true",
    "403, org.example:connector, false",
    "403, org.example:connector:9.9, false"
  })
  void aWrongNameIsNoFaultOfTheRepository(int status, String coordinates, boolean unknown)
      throws Exception {
    HttpServer repository =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    repository.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    repository.start();
    URI url = URI.create("http://127.0.0.1:" + repository.getAddress().getPort());
    try (LibraryResolver resolver = new LibraryResolver(home, url, (file, bytes) -> {})) {
      assertThatExceptionOfType(LibraryException.class)
          .isThrownBy(() -> resolver.resolve(List.of(coordinates), Set.of(), List.of()))
          .satisfies(
              failure -> assertThat(failure.isUnknown()).as("%s", failure).isEqualTo(unknown))
          .withMessageContaining(coordinates);
    } finally {
      repository.stop(0);
    }
  }
}
