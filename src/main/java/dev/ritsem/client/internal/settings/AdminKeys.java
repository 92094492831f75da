package dev.ritsem.client.internal.settings;

import dev.ritsem.base.config.Setting;
import dev.ritsem.client.Admin;
import java.util.ArrayList;
import java.util.List;

/** The settings of {@link Admin} clients, with the names, defaults and limits of Kafka. */
public final class AdminKeys {
  private static final List<Setting<?>> DECLARED = new ArrayList<>(ConnectionKeys.ALL);

  public static final Setting<Integer> DEFAULT_API_TIMEOUT_MS =
      Setting.ofInt("default.api.timeout.ms", 60_000)
          .atLeast(0)
          .documentation("Timeout of an admin call, including retries.")
          .addTo(DECLARED);

  /** All settings of an admin client. */
  public static final List<Setting<?>> ALL = List.copyOf(DECLARED);

  private AdminKeys() {}
}
