package dev.ritsem.client;

import com.typesafe.config.Config;
import dev.ritsem.base.LetterCase;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.client.internal.ClientBlock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The {@code ritsem.client.committer} section of an application's configuration. */
final class CommitterSection {
  private static final CommitterSettings DEFAULTS = CommitterSettings.create();
  private static final List<Setting<?>> DECLARED = new ArrayList<>();

  private static final Setting<Integer> MAX_BATCH_RECORDS =
      Setting.ofInt("max.batch.records", DEFAULTS.maxBatch()).atLeast(1).addTo(DECLARED);
  private static final Setting<Long> MAX_BATCH_BYTES =
      Setting.ofLong("max.batch.bytes", DEFAULTS.maxBatchBytes()).atLeast(1L).addTo(DECLARED);
  private static final Setting<Long> MAX_INTERVAL_MS =
      Setting.ofLong("max.interval.ms", DEFAULTS.maxInterval().toMillis())
          .atLeast(1L)
          .addTo(DECLARED);
  private static final Setting<Integer> PARALLELISM =
      Setting.ofInt("parallelism", DEFAULTS.parallelism()).atLeast(1).addTo(DECLARED);
  private static final Setting<String> ORDER = choice("order", DEFAULTS.order());
  private static final Setting<String> FAILURE_POLICY =
      choice("failure.policy", DEFAULTS.failurePolicy());

  private CommitterSection() {}

  static CommitterSettings read(Config block) {
    Settings values = ClientBlock.read(block, "committer", DECLARED);
    return DEFAULTS
        .withMaxBatch(values.get(MAX_BATCH_RECORDS))
        .withMaxBatchBytes(values.get(MAX_BATCH_BYTES))
        .withMaxInterval(Duration.ofMillis(values.get(MAX_INTERVAL_MS)))
        .withParallelism(values.get(PARALLELISM))
        .withOrder(CommitOrder.valueOf(LetterCase.upper(values.get(ORDER))))
        .withFailurePolicy(
            CommitFailurePolicy.valueOf(LetterCase.upper(values.get(FAILURE_POLICY))));
  }

  private static Setting<String> choice(String name, Enum<?> defaultValue) {
    return Setting.ofString(name, text(defaultValue))
        .oneOf(
            Arrays.stream(defaultValue.getDeclaringClass().getEnumConstants())
                .map(CommitterSection::text)
                .toArray(String[]::new))
        .addTo(DECLARED);
  }

  private static String text(Enum<?> constant) {
    return LetterCase.lower(constant.name());
  }
}
