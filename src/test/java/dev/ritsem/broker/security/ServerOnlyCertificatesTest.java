package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerOnlyCertificatesTest {
  @Test
  void onlyVotersAndSuperUsersAreNodes(@TempDir Path directory) throws Exception {
    X509Certificate certificate =
        (X509Certificate)
            TestCertificate.make(
                    directory,
                    "CN=web",
                    "dns:*.kafka.example,ip:::1",
                    "EC",
                    "-ext",
                    "eku=serverAuth")
                .certificate();

    for (String host : List.of("A.kafka.example", "0:0:0:0:0:0:0:1")) {
      assertThatCode(() ->
              new ServerOnlyCertificates(List.of(host), name -> false).requireNode(certificate))
          .doesNotThrowAnyException();
    }
    List<String> others = List.of("kafka.example", "a.b.kafka.example", "127.0.0.1");
    assertThatCode(
            () -> new ServerOnlyCertificates(others, "CN=web"::equals).requireNode(certificate))
        .doesNotThrowAnyException();
    assertThatThrownBy(
            () -> new ServerOnlyCertificates(others, name -> false).requireNode(certificate))
        .hasMessageContaining("super.users");
    assertThatThrownBy(() -> ServerOnlyCertificates.refuse(certificate))
        .hasMessageContaining("clientAuth");
  }
}
