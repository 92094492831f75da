package dev.ritsem.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.ReplayCache.Admission;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplayCacheTest {
  private static final int ENTRIES = 8_192;
  private static final long VALID_MS = 600_000;

  private final ReplayCache cache = new ReplayCache(ENTRIES * 128);

  @Test
  void theHeaviestPrincipalsAreRefusedFirst() {
    assertThat(fill("eve")).isEqualTo(ENTRIES * 7 / 16);
    assertThat(fill("EVE")).isZero();
    IntStream.range(0, 100).forEach(i -> fill("user-" + i));

    assertThat(fill("bob")).isEqualTo(ENTRIES / 1_024);
  }

  @Test
  void aFullCacheForgetsNothingBeforeItExpires() {
    assertThat(IntStream.range(0, 300).map(i -> fill("user-" + i)).sum()).isEqualTo(ENTRIES);

    assertThat(admit("bob", 0, VALID_MS)).isEqualTo(Admission.TOO_MANY);
    assertThat(admit("user-0", 0, VALID_MS)).isEqualTo(Admission.REPLAYED);
    assertThat(admit("user-0", ENTRIES, VALID_MS + 1)).isEqualTo(Admission.ADMITTED);
  }

  @Test
  void theClockSkewComesFromIncludedFilesToo(@TempDir Path directory) throws Exception {
    Path main = directory.resolve("krb5.conf");
    assertThat(AllowedClockSkew.largestIn(List.of(main))).hasSeconds(300);

    Files.writeString(main, "includedir " + directory + "\n[libdefaults]\n# clockskew = 9999\n");
    Files.writeString(directory.resolve("site.conf"), "[libdefaults]\n  clockskew = 900\n");

    assertThat(AllowedClockSkew.largestIn(List.of(main))).hasSeconds(900);
  }

  @ParameterizedTest
  @ValueSource(strings = {"clockskew=0x384", "clockskew = \" 900\"", "a = { clockskew = '+900'"})
  void theClockSkewMayHaveAnyFormThatTheJdkReads(String line, @TempDir Path directory)
      throws Exception {
    Path file = Files.writeString(directory.resolve("krb5.conf"), "[libdefaults]\n" + line);

    assertThat(AllowedClockSkew.largestIn(List.of(file))).hasSeconds(900);
  }

  @Test
  void entriesExpireAfterTheClockWasSetBack() {
    admit("bob", 0, 100 * VALID_MS);
    fill("eve");

    assertThat(admit("eve", ENTRIES, VALID_MS + 1)).isEqualTo(Admission.ADMITTED);
    assertThat(admit("bob", 0, 100 * VALID_MS)).isEqualTo(Admission.REPLAYED);
  }

  private int fill(String principal) {
    int admitted = 0;
    while (admitted <= ENTRIES && admit(principal, admitted, 0) == Admission.ADMITTED) {
      admitted++;
    }
    return admitted;
  }

  private Admission admit(String principal, int attempt, long nowMs) {
    return cache.admit(principal, (principal + " " + attempt).getBytes(UTF_8), nowMs, VALID_MS);
  }
}
