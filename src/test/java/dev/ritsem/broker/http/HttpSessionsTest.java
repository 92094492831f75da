package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HttpSessionsTest {
  private static final KafkaPrincipal ADA = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "ada");
  private static final KafkaPrincipal BOB = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "bob");

  private final ManualClock clock = new ManualClock(0);
  private final HttpSessions sessions = new HttpSessions(new Random(1), clock);

  @Test
  void aCookieStandsForTheHeaderUntilTheEnd() {
    String cookie = sessions.begin(ADA, "Basic YWRh");
    assertThat(sessions.authorization(cookie)).contains("Basic YWRh");

    sessions.end(cookie);

    assertThat(sessions.authorization(cookie)).isEmpty();
  }

  @Test
  void forgedCookiesHaveNoSession() {
    String cookie = sessions.begin(ADA, "Basic YWRh");
    String otherKey = cookie.substring(0, 40) + (cookie.charAt(40) == 'A' ? 'B' : 'A') + "AA";

    for (String forged : List.of("", "?", "AAAA", cookie.substring(0, 22), otherKey)) {
      sessions.end(forged);
      assertThat(sessions.authorization(forged)).as(forged).isEmpty();
    }
    assertThat(sessions.authorization(cookie)).isPresent();
  }

  @Test
  void anUnusedSessionEndsAndSoDoesAnOldOne() {
    String unused = sessions.begin(ADA, "a");
    String used = sessions.begin(ADA, "b");
    long step = HttpSessions.IDLE_NANOS / 2;
    for (long time = step; time < HttpSessions.LIFETIME_NANOS; time += step) {
      clock.advanceMs(TimeUnit.NANOSECONDS.toMillis(step));
      assertThat(sessions.authorization(used)).contains("b");
    }
    assertThat(sessions.authorization(unused)).isEmpty();

    clock.advanceMs(TimeUnit.NANOSECONDS.toMillis(step));

    assertThat(sessions.authorization(used)).isEmpty();
  }

  /** A client can pad the header to the limit of all headers. */
  @Test
  @Tag("pre-merge")
  void sessionsWithLongHeadersTakeMorePlaces() {
    String padded = "Basic " + " ".repeat(16_000) + "YWRh";
    String last = "";
    for (int user = 0; user < 1_000; user++) {
      last = sessions.begin(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "u" + user), padded);
    }

    assertThat(RetainedHeap.of(sessions)).isLessThan(3_000_000);
    assertThat(sessions.authorization(last)).contains(padded);
  }

  @Test
  void aUserHasABoundedNumberOfSessions() {
    String other = sessions.begin(BOB, "bob");
    List<String> cookies = new ArrayList<>();
    for (int i = 0; i <= HttpSessions.OF_USER_MAX; i++) {
      cookies.add(sessions.begin(ADA, "ada"));
    }

    assertThat(sessions.authorization(cookies.get(0))).isEmpty();
    assertThat(cookies.subList(1, cookies.size()))
        .allMatch(cookie -> sessions.authorization(cookie).isPresent());
    assertThat(sessions.authorization(other)).isPresent();
  }
}
