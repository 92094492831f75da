package dev.ritsem.base.limit;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A regular expression of a client, in RE2 syntax as in Kafka. Its size is limited, and so is the
 * time in which it selects: even in linear time, a short pattern can take seconds for many texts.
 */
public final class ClientPattern {
  /** Maximum size with all repetitions expanded: enough for hundreds of names. */
  static final int SIZE_MAX = 32_768;

  /** Maximum processor time of a selection: a usual pattern takes a tenth for 10,000 topics. */
  static final long SELECTION_NANOS_MAX = 500_000_000L;

  private static final String TOO_EXPENSIVE = "matching takes too long";

  private final Pattern pattern;

  private ClientPattern(Pattern pattern) {
    this.pattern = pattern;
  }

  /**
   * Compiles a pattern.
   *
   * @throws WireException INVALID_REGULAR_EXPRESSION with the reason, also if it is too large
   */
  public static ClientPattern compile(String regex) {
    return compile(regex, SIZE_MAX);
  }

  /**
   * The same for small patterns.
   *
   * @param sizeMax with all repetitions expanded
   */
  public static ClientPattern compile(String regex, int sizeMax) {
    String tooLarge = PatternSize.tooLarge(regex, sizeMax);
    if (!tooLarge.isEmpty()) {
      throw invalid(tooLarge);
    }
    try {
      return new ClientPattern(Pattern.compile(regex));
    } catch (PatternSyntaxException malformed) {
      throw invalid(malformed.getDescription());
    } catch (StackOverflowError e) {
      throw invalid(TOO_EXPENSIVE);
    }
  }

  /** The number of capturing groups. */
  public int groupCount() {
    return pattern.groupCount();
  }

  /** Whether the whole text matches. Only for small patterns and texts: the time has no limit. */
  public boolean matches(CharSequence text) {
    return pattern.matcher(text).matches();
  }

  /**
   * The elements whose whole text matches, in order.
   *
   * @param cpuNanos processor time of this thread
   * @throws WireException INVALID_REGULAR_EXPRESSION if it takes too long
   */
  <T> List<T> select(Collection<T> from, Function<? super T, String> text, LongSupplier cpuNanos) {
    TimeLimit limit = new TimeLimit(cpuNanos);
    List<T> matching = new ArrayList<>();
    try {
      for (T element : from) {
        if (matches(new LimitedText(text.apply(element), limit))) {
          matching.add(element);
        }
      }
    } catch (StackOverflowError e) {
      // The library follows chains of optional parts by recursion.
      throw invalid(TOO_EXPENSIVE);
    }
    return matching;
  }

  private static WireException invalid(String reason) {
    return new WireException(ErrorCode.INVALID_REGULAR_EXPRESSION, reason);
  }

  /** The end of a selection's time. Processor time, because a paused node is no expensive one. */
  private static final class TimeLimit {
    /** Reading the time costs as much as some hundred steps. */
    private static final int CHARACTERS_PER_CHECK = 32;

    private final LongSupplier cpuNanos;
    private final long start;
    private int characters;

    TimeLimit(LongSupplier cpuNanos) {
      this.cpuNanos = cpuNanos;
      this.start = cpuNanos.getAsLong();
    }

    void read() {
      if (++characters % CHARACTERS_PER_CHECK == 0
          && cpuNanos.getAsLong() - start > SELECTION_NANOS_MAX) {
        throw invalid(TOO_EXPENSIVE);
      }
    }
  }

  /** A text that the library reads one character at a time, with all states of the pattern. */
  private record LimitedText(String text, TimeLimit limit) implements CharSequence {
    @Override
    public int length() {
      return text.length();
    }

    @Override
    public char charAt(int index) {
      limit.read();
      return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return new LimitedText(text.substring(start, end), limit);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
