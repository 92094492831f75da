package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.SteppingClock;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyPageReplyTest {
  @Test
  void emojiAreNotEscaped() {
    String emoji = Character.toString(0x1F600).repeat(1_000);
    KeyPage.KeyHeader header = new KeyPage.KeyHeader("mood", emoji.getBytes(UTF_8));
    KeyPage page =
        new KeyPage(1, 0, 1, List.of(new KeyPage.KeyRecord(1, 0, 0, new byte[1], List.of(header))));

    HttpReply reply =
        new KeyPageReply(
                new KeyRead("topic", 0, new byte[1], 1, 1, 1, false), null, new ManualClock(0))
            .of(page, Runnable::run)
            .toCompletableFuture()
            .join();

    assertThat(UTF_8.decode(((HttpReply.Document) reply).body()).toString())
        .contains(emoji, "\"valueBase64\":\"AA==\"")
        .endsWith("}]}");
  }

  @Test
  void aPageIsNotWrittenOnTheThreadThatBringsIt() {
    List<Runnable> tasks = new ArrayList<>();

    CompletionStage<HttpReply> reply =
        new KeyPageReply(
                new KeyRead("topic", 0, new byte[1], 1, 1, 1, false), null, new ManualClock(0))
            .of(new KeyPage(0, 0, 0, List.of()), tasks::add);

    assertThat(reply).isNotDone();
    tasks.forEach(Runnable::run);
    assertThat(reply).isCompleted();
  }

  @Test
  void aSlowPageEndsEarlyAndSaysWhereToGoOn() {
    List<KeyPage.KeyRecord> records =
        IntStream.rangeClosed(1, 3)
            .mapToObj(i -> new KeyPage.KeyRecord(i, i, 0, new byte[1], List.of()))
            .toList();

    HttpReply reply =
        new KeyPageReply(
                new KeyRead("topic", 0, new byte[1], 1, 3, 3, false), null, new SteppingClock(200))
            .of(new KeyPage(3, 0, 3, records), Runnable::run)
            .toCompletableFuture()
            .join();

    assertThat(UTF_8.decode(((HttpReply.Document) reply).body()).toString())
        .contains("\"sequence\":2")
        .doesNotContain("\"sequence\":3")
        .endsWith("\"next\":3}");
  }
}
