package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientPatternTest {
  /** As long as names of topics may be. */
  private static final String LONG_NAME = "a".repeat(249);

  @Test
  void selectsByTheWholeText() {
    assertThat(
            select("billing-[0-9]{1,3}-(a|b).*", "billing-17-a", "billing-17-c", "x-billing-1-a"))
        .containsExactly("billing-17-a");
  }

  private static List<String> select(String regex, String... from) {
    return ClientPattern.compile(regex).select(List.of(from), Function.identity(), () -> 0);
  }

  /** One more repetition would need gigabytes. */
  @ParameterizedTest
  @ValueSource(strings = {"(a{1000}){1000}", "((((a{100}){100}){100}){100})", "(", "[", "x**"})
  void malformedAndTooLargePatternsAreRefused(String regex) {
    assertInvalid(() -> ClientPattern.compile(regex));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\\Q[\\E(a{1000}){1000}",
        "(a{1000}\\Q(\\E){1000}",
        "a{1000}\\Q\\E{1000}",
        "a{1000}(?i){1000}",
        "((){1000}){1000}",
        "(a{1000}[[:alpha:](]){1000}",
        "(a{1000}[\\](]){1000}",
        "[!-[:alpha:](a{1000}){1000}]"
      })
  void noSyntaxHidesARepetition(String regex) {
    assertThat(PatternSize.tooLarge(regex, 100_000)).isNotEmpty();
  }

  /** The library would never return from compiling these. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "(?i)\u1c80",
        "(?si:a\\x{001C88})",
        "(?i)\\Q\\\u1c84\\E",
        "(?i)\\Q[\\E\\x{1c81}",
        "(?i)[\\x{1c82}]",
        "(?i)[^\\x00-\\x{ffff}]",
        "(?i)[]-\u4e00]",
        "(?i)[a-c\\--\u4e00]",
        "(?i)[\\x{1c88}-\\x{1c89}]",
        "(?i)[\\102-\\x{10ffff}]",
        "(?i)[\\x42-\\x{10ffff}]",
        "(?i)[A-\\x{1044e}]"
      })
  void lettersWhoseCaseCannotBeIgnoredAreRefused(String regex) {
    assertThat(PatternSize.tooLarge(regex, ClientPattern.SIZE_MAX)).contains("U+1C80");
  }

  /** The first has all other characters, in case a new library or JDK has more such letters. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "(?i)[\\x00-\\x{1c7f}\\x{1c89}-\\x{10ffff}]",
        "(?i)[\\x00-\\x{10ffff}]",
        "(?i)[^x]",
        "(?i)\\p{L}",
        "(?i)a|orders-\u4e00",
        "(?i)[a-z\u4e00-\u9fa5]",
        "(?-i)[A-\u1c80]"
      })
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void otherPatternsMayIgnoreCase(String regex) {
    assertThat(select(regex, "A")).containsExactly("A");
  }

  @Test
  void rangesCountWhereCaseIsIgnored() {
    String ranges = "[" + "\u2000-\ud000".repeat(1_000) + "]";

    assertThat(PatternSize.tooLarge(ranges, ClientPattern.SIZE_MAX)).isEmpty();
    assertThat(PatternSize.tooLarge("(?i)" + ranges, ClientPattern.SIZE_MAX)).isNotEmpty();
  }

  @Test
  void bracesGroupsAndUnicodeClassesCount() {
    assertInvalid(() -> ClientPattern.compile("(" + "{".repeat(2_000) + "){1000}"));
    assertInvalid(() -> ClientPattern.compile("a" + "*\\Q\\E+\\Q\\E".repeat(250) + "{1000}"));
    assertInvalid(() -> ClientPattern.compile("(a)|".repeat(7_000)));
    assertInvalid(() -> ClientPattern.compile("\\pL".repeat(300), 1_000));
  }

  @Test
  @Tag("pre-merge")
  void noAcceptedPatternCompilesToMuchMoreThanItsLimit() {
    List<String> parts =
        List.of(
            "(",
            "(",
            ")",
            "){9}",
            "{9}",
            "{0,9}",
            "{9,}",
            "{09}",
            "*\\Q\\E+\\Q\\E*\\Q\\E+\\Q\\E",
            "\\Q\\E{9}",
            "{,9}",
            "{{{{{{{{",
            "a",
            "|",
            "*",
            "?",
            "[",
            "]",
            "^",
            "-",
            "\\",
            "\\Q",
            "\\E",
            "(?i)",
            "(?:",
            "[:alpha:]",
            "{",
            "}",
            "()",
            "$");
    Random random = new Random(1);
    for (int i = 0; i < 300_000; i++) {
      String regex =
          random
              .ints(random.nextInt(14), 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      if (PatternSize.tooLarge(regex, 60).isEmpty()) {
        assertThat(programSize(regex)).as(regex).isLessThan(4 * 60);
      }
    }
  }

  private static int programSize(String regex) {
    try {
      return Pattern.compile(regex).programSize();
    } catch (PatternSyntaxException malformed) {
      return 0;
    }
  }

  @Test
  void nestedGroupsAreRefused() {
    assertInvalid(() -> ClientPattern.compile("(".repeat(10_000) + "a" + ")".repeat(10_000)));
  }

  /** The library recurses for each optional part: this pattern would end a thread's stack. */
  @Test
  void aChainOfOptionalPartsFailsAlone() throws Exception {
    Runnable[] task = {() -> assertInvalid(() -> select("(a?){1000}".repeat(15) + "b", LONG_NAME))};
    Throwable[] failure = new Throwable[1];
    Thread small = new Thread(null, task[0], "small-stack", 256 * 1024);
    small.setUncaughtExceptionHandler((thread, fault) -> failure[0] = fault);

    small.start();
    small.join();

    assertThat(failure[0]).isNull();
  }

  @Test
  void matchingEndsWhenItsTimeIsOver() {
    AtomicLong cpuNanos = new AtomicLong();
    List<String> names = Collections.nCopies(10_000, LONG_NAME);
    ClientPattern pattern = ClientPattern.compile("(a?){1000}b");

    assertInvalid(() ->
        pattern.select(
            names,
            Function.identity(),
            () -> cpuNanos.getAndAdd(ClientPattern.SELECTION_NANOS_MAX / 3)));
    assertThat(cpuNanos.get()).isLessThan(10 * ClientPattern.SELECTION_NANOS_MAX);
  }

  @Test
  void aFullQueueIsRetriable() {
    PatternThread busy =
        new PatternThread(
            task -> {
              throw new RejectedExecutionException("full");
            },
            () -> 0);

    assertThatThrownBy(() ->
            busy.select("ada", "a", List.of("a"), Function.identity()).toCompletableFuture().join())
        .isInstanceOf(CompletionException.class)
        .extracting(fault -> ((WireException) CompletionCause.of(fault)).error())
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }

  @Test
  void anotherAccountIsServedSoonAlthoughOneHasFilledTheQueue() {
    Queue<Runnable> queue = new ArrayBlockingQueue<>(10);
    PatternThread thread =
        new PatternThread(
            task -> {
              if (!queue.offer(task)) {
                throw new RejectedExecutionException("full");
              }
            },
            () -> 0);
    for (int i = 0; i < 20; i++) {
      var _ = thread.run("eve", () -> "slow");
    }

    var other = thread.run("ada", () -> "quick");
    queue.remove().run();
    queue.remove().run();

    assertThat(other).isCompletedWithValue("quick");
  }

  private static void assertInvalid(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            WireException.class,
            refusal -> assertThat(refusal.error()).isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION));
  }
}
