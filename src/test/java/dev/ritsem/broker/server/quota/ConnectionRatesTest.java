package dev.ritsem.broker.server.quota;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.testing.ManualClock;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectionRatesTest {
  private final ManualClock clock = new ManualClock(1_000);
  private final ConnectionRates rates = new ConnectionRates(new QuotaSettings(11, 1), clock::nowMs);

  @Test
  void onlyAnAddressAboveItsQuotaIsDelayed() throws Exception {
    set(Map.of("127.0.0.1", 1.0, QuotaEntity.DEFAULT, 2.0));
    InetAddress limited = InetAddress.getLoopbackAddress();

    assertThat(connect(limited, 10)).isZero();
    assertThat(connect(limited, 1)).isEqualTo(1_000);
    assertThat(connect(InetAddress.getByName("127.0.0.2"), 20)).isZero();
    assertThat(connect(InetAddress.getByName("127.0.0.2"), 1)).isEqualTo(500);
    clock.advanceMs(11_000);
    assertThat(connect(limited, 10)).isZero();
  }

  @Test
  void theNodePausesWhenTheTotalRateIsExceeded() {
    for (int i = 0; i < 20; i++) {
      assertThat(rates.pauseMs("", 2)).isZero();
    }
    assertThat(rates.pauseMs("", 2)).isEqualTo(500);
    assertThat(rates.perSecond()).isEqualTo(2.1);
    assertThat(rates.pauseMs("OTHER", 2)).as("a listener is counted alone").isZero();
  }

  private void set(Map<String, Double> perSecond) {
    ClusterImage image = ClusterImage.EMPTY;
    for (Map.Entry<String, Double> quota : perSecond.entrySet()) {
      image =
          image.apply(
              new ClientQuotasChanged(
                  new QuotaEntity(null, null, quota.getKey()),
                  Map.of("connection_creation_rate", quota.getValue()),
                  List.of()));
    }
    rates.update(ClientQuotasImage.of(image));
  }

  /** Returns how long the last of these connections is held. */
  private int connect(InetAddress client, int times) {
    int holdMs = 0;
    for (int i = 0; i < times; i++) {
      holdMs = rates.holdMs(client);
    }
    return holdMs;
  }
}
