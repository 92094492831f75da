package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.security.ClientProof;
import dev.ritsem.node.internal.NodeSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

/** Which login the HTTP server demands, for each mix of listeners in each order. */
class HttpLoginChoiceTest {
  /** A kind of listener, with the protocol of each. */
  private enum Kind {
    CLEAR("PLAINTEXT"),
    TLS("SSL"),
    CERTIFICATES("SSL"),
    PASSWORDS("SASL_PLAINTEXT"),
    BOTH("SASL_SSL");

    private final String protocol;

    Kind(String protocol) {
      this.protocol = protocol;
    }
  }

  @Test
  void aLoginIsNeededAsSoonAsOneListenerNeedsOne() {
    List<List<Kind>> mixes = new ArrayList<>();
    addMixes(List.of(), mixes);
    assertThat(mixes).hasSize(5 + 5 * 4 + 5 * 4 * 3);

    for (List<Kind> mix : mixes) {
      HttpLogin.Choice choice = HttpLogin.Choice.of(settings(mix));
      boolean passwords = mix.contains(Kind.PASSWORDS) || mix.contains(Kind.BOTH);
      boolean certificates = mix.contains(Kind.CERTIFICATES);
      assertThat(choice.proof())
          .as("%s: login", mix)
          .isEqualTo(
              passwords
                  ? ClientProof.PASSWORD
                  : certificates ? ClientProof.CERTIFICATE : ClientProof.NONE);
      assertThat(choice.encrypts())
          .as("%s: TLS", mix)
          .isEqualTo(
              mix.contains(Kind.BOTH) || mix.contains(Kind.TLS) || (certificates && !passwords));
    }
  }

  /** All sequences of one to three different kinds. */
  private static void addMixes(List<Kind> begin, List<List<Kind>> mixes) {
    if (!begin.isEmpty()) {
      mixes.add(begin);
    }
    for (Kind next : Kind.values()) {
      if (begin.size() < 3 && !begin.contains(next)) {
        List<Kind> longer = new ArrayList<>(begin);
        longer.add(next);
        addMixes(longer, mixes);
      }
    }
  }

  private static Settings settings(List<Kind> mix) {
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "listeners",
                mix.stream().map(kind -> kind + "://localhost:0").collect(Collectors.joining(",")),
                "listener.security.protocol.map",
                mix.stream()
                    .map(kind -> kind + ":" + kind.protocol)
                    .collect(Collectors.joining(",")),
                "inter.broker.listener.name",
                mix.get(0).name(),
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256",
                "listener.name.certificates.ssl.client.auth",
                "required"));
    return NodeSettings.of(settings);
  }

  @Test
  void aListenerWithTicketsOnlyTakesNoPasswords() {
    Settings settings =
        NodeSettings.of(
            Map.of(
                "listeners", "TICKETS://localhost:0",
                "listener.security.protocol.map", "TICKETS:SASL_SSL",
                "inter.broker.listener.name", "TICKETS",
                "sasl.enabled.mechanisms", "GSSAPI"));

    assertThat(ClientProof.of(settings, "TICKETS", SecurityProtocol.SASL_SSL))
        .isEqualTo(ClientProof.TICKET_OR_TOKEN);
  }
}
