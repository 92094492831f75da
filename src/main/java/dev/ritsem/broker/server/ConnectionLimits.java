package dev.ritsem.broker.server;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.ClientHosts;
import dev.ritsem.broker.log.disk.KeptFiles;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How many connections there may be.
 *
 * @param total of the whole node, without the listener of other nodes
 * @param isShared whether the total comes from the limit of open files instead of a setting. Users
 *     then share it: see {@link ConnectionSlots}
 * @param perSecond new ones of the whole node, without the listener of other nodes
 * @param perAddress of one client address
 * @param overrides of client addresses with a limit of their own
 * @param byListener by the listener's name
 */
public record ConnectionLimits(
    int total,
    boolean isShared,
    int perSecond,
    int perAddress,
    Map<InetAddress, Integer> overrides,
    Map<String, OfListener> byListener) {
  private static final Logger logger = LoggerFactory.getLogger(ConnectionLimits.class);
  private static final Pattern OVERRIDE = Pattern.compile("[\\w.:%\\[\\]-]+:\\d{1,9}");
  private static final OfListener UNLIMITED = new OfListener(Integer.MAX_VALUE, Integer.MAX_VALUE);

  /** The limits of one listener. */
  public record OfListener(int total, int perSecond) {}

  public ConnectionLimits {
    overrides = Map.copyOf(overrides);
    byListener = Map.copyOf(byListener);
  }

  /** The limits that these settings state. May look up hosts. */
  public static ConnectionLimits of(Settings settings) {
    Map<InetAddress, Integer> limits = new HashMap<>();
    List<String> overrides = settings.get(SocketServerSettings.MAX_CONNECTIONS_PER_IP_OVERRIDES);
    for (String text : overrides) {
      int colon = text.lastIndexOf(':');
      try {
        limits.put(
            ClientHosts.resolve(text.substring(0, colon)),
            Integer.parseInt(text.substring(colon + 1)));
      } catch (UnknownHostException e) {
        logger.warn(
            "Ignoring {} in {}: cannot resolve the host",
            text,
            SocketServerSettings.MAX_CONNECTIONS_PER_IP_OVERRIDES.name());
      }
    }
    if (limits.isEmpty()
        && !overrides.isEmpty()
        && settings.get(SocketServerSettings.MAX_CONNECTIONS_PER_IP) == 0) {
      // No host is known: others stay out, and an operator on this machine can correct the names.
      limits.put(InetAddress.getLoopbackAddress(), Integer.MAX_VALUE);
    }
    Map<String, OfListener> byListener = new HashMap<>();
    for (Listener listener : SocketServerSettings.clientListeners(settings)) {
      byListener.put(
          listener.name(),
          new OfListener(
              settings.get(SocketServerSettings.MAX_CONNECTIONS, listener.name()),
              settings.get(SocketServerSettings.MAX_CONNECTION_CREATION_RATE, listener.name())));
    }
    int stated = settings.get(SocketServerSettings.MAX_CONNECTIONS);
    int possible = openFilesMax() / 2;
    return new ConnectionLimits(
        Math.min(stated, possible),
        stated > possible,
        settings.get(SocketServerSettings.MAX_CONNECTION_CREATION_RATE),
        perAddress(settings, !overrides.isEmpty()),
        limits,
        byListener);
  }

  /** The process's limit. A log that cannot open a file fails, so connections get half of it. */
  static int openFilesMax() {
    return KeptFiles.descriptorsMax();
  }

  /** How many files and sockets the process has open. Takes longer the more there are. */
  static long openFiles() {
    try {
      return ManagementFactory.getOperatingSystemMXBean()
              instanceof UnixOperatingSystemMXBean system
          ? system.getOpenFileDescriptorCount()
          : 0;
    } catch (InternalError e) {
      // Counting needs a descriptor itself.
      return openFilesMax();
    }
  }

  /** A limit of 0 without exceptions would lock out all, also those that could change it. */
  private static int perAddress(Settings settings, boolean hasOverrides) {
    int limit = settings.get(SocketServerSettings.MAX_CONNECTIONS_PER_IP);
    if (limit > 0 || hasOverrides) {
      return limit;
    }
    logger.warn(
        "{}=0 has no effect without {}",
        SocketServerSettings.MAX_CONNECTIONS_PER_IP.name(),
        SocketServerSettings.MAX_CONNECTIONS_PER_IP_OVERRIDES.name());
    return Integer.MAX_VALUE;
  }

  /** Looks up no host: the controller calls this. */
  static boolean areOverrides(List<String> texts) {
    return texts.stream().allMatch(OVERRIDE.asMatchPredicate());
  }

  OfListener of(String listener) {
    return byListener.getOrDefault(listener, UNLIMITED);
  }

  int allowedFor(InetAddress address) {
    return overrides.getOrDefault(address, perAddress);
  }
}
