package dev.ritsem.broker.security;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An upper bound of the {@code clockskew} in {@code krb5.conf}, for which the JDK has no public
 * API. A value that is too high only keeps entries in the {@link ReplayCache} for longer.
 */
final class AllowedClockSkew {
  private static final long DEFAULT_S = 300;
  private static final String MAC_OS_FILE = "Library/Preferences/edu.mit.Kerberos";

  private static final Pattern LINE =
      Pattern.compile(
          "(?m)^(?![ \\t]*[#;])(?:.*clockskew\\s*=[\\s\"'+]*(?:0x(?<hex>\\p{XDigit}+)|(?<decimal>\\d+))"
              + "|\\s*include(?:dir)? +(?<included>\\S.*))");

  private AllowedClockSkew() {}

  /** By the files in which the JDK looks. */
  static Duration configured() {
    String named = System.getProperty("java.security.krb5.conf");
    return largestIn(
        named != null
            ? List.of(Path.of(named))
            : List.of(
                Path.of(System.getProperty("java.home"), "conf", "security", "krb5.conf"),
                Path.of(System.getProperty("user.home"), MAC_OS_FILE),
                Path.of("/", MAC_OS_FILE),
                Path.of("/etc/krb5.conf")));
  }

  /** The largest value in these files and in those that they include, and at least the default. */
  static Duration largestIn(List<Path> files) {
    long seconds = DEFAULT_S;
    Set<Path> seen = new HashSet<>();
    Queue<Path> unread = new ArrayDeque<>(files);
    while (!unread.isEmpty()) {
      Path file = unread.remove();
      if (!seen.add(file)) {
        continue;
      }
      try {
        if (Files.isDirectory(file)) {
          try (Stream<Path> included = Files.list(file)) {
            included.filter(Files::isRegularFile).forEach(unread::add);
          }
          continue;
        }
        Matcher line = LINE.matcher(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        while (line.find()) {
          if (line.group("included") != null) {
            unread.add(Path.of(line.group("included").strip()));
          } else {
            seconds = Math.max(seconds, secondsIn(line));
          }
        }
      } catch (IOException e) {
        // The JDK cannot have read this file either.
      }
    }
    return Duration.ofSeconds(seconds);
  }

  /** The JDK has it as an int. */
  private static long secondsIn(Matcher line) {
    String hex = line.group("hex");
    BigInteger value =
        hex != null ? new BigInteger(hex, 16) : new BigInteger(line.group("decimal"));
    return value.min(BigInteger.valueOf(Integer.MAX_VALUE)).longValue();
  }
}
