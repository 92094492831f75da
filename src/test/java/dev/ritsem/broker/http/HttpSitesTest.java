package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.ritsem.base.config.SettingsException;
import dev.ritsem.node.internal.NodeSettings;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpSitesTest {
  @Test
  void sitesAreNamedAsBrowsersSendThem() {
    assertThat(sites("https://shop.example.com, http://localhost:3000,http://[::1]:443").origins())
        .isEqualTo(Set.of("https://shop.example.com", "http://localhost:3000", "http://[::1]:443"));
  }

  /** Browsers never send these, so they would allow nothing. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "shop.example.com",
        "https://shop.example.com/",
        "https://shop.example.com:443",
        "http://shop.example.com:80",
        "*"
      })
  void whatBrowsersNeverSendIsRefused(String text) {
    assertThatExceptionOfType(SettingsException.class).isThrownBy(() -> sites(text));
  }

  private static HttpSites sites(String text) {
    return HttpSites.of(NodeSettings.of(Map.of("ritsem.http.allowed.origins", text)), Set.of());
  }
}
