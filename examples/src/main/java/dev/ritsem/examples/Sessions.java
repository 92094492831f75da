package dev.ritsem.examples;

import dev.ritsem.client.state.Aggregation;
import dev.ritsem.client.state.SessionWindows;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.Topology;
import dev.ritsem.client.state.Windowed;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serdes;

/**
 * Groups each visitor's clicks into sessions that end after 30 minutes without a click. Open
 * sessions survive restarts.
 */
public final class Sessions {
  static final Topic<String, String> CLICKS = text("clicks");
  static final Topic<String, String> SESSIONS = text("sessions");

  private Sessions() {}

  public static void topology(Topology app) {
    var clicks = State.json("clicks", Long.class);
    var windows = new SessionWindows(Duration.ofMinutes(30), Duration.ofMinutes(5));
    var late = app.sink(text("late-clicks"));
    app.add(
        app.source(CLICKS)
            .via(
                app.aggregateSessions(
                    windows, Aggregation.of(clicks, () -> 0L, (n, page) -> n + 1), Long::sum, late))
            .map(session -> session.withValue(describe(session.value())))
            .to(app.sink(SESSIONS)));
  }

  private static String describe(Windowed<Long> session) {
    Duration length = Duration.ofMillis(session.endMs() - session.startMs());
    return session.result() + " clicks in " + length.toSeconds() + " s";
  }

  private static Topic<String, String> text(String name) {
    return new Topic<>(name, Serdes.String(), Serdes.String());
  }
}
