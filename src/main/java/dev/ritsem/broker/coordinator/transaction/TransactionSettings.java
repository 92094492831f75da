package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.coordinator.CoordinatorTopicSettings;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Settings of transactions.
 *
 * @param maxTimeoutMs maximum transaction timeout of a client
 * @param abortRetryMs delay before a failed abort of an expired transaction is retried
 * @param idExpirationMs retention of unused transactional ids
 * @param idExpirationCheckMs interval of the checks for unused transactional ids
 * @param twoPhaseCommit whether clients may have transactions without a timeout
 * @param addWaitMaxMs how long adding a partition may wait for the end of the previous transaction
 */
public record TransactionSettings(
    int maxTimeoutMs,
    int abortRetryMs,
    int idExpirationMs,
    int idExpirationCheckMs,
    boolean twoPhaseCommit,
    int addWaitMaxMs) {
  /** The topic of transactional ids. */
  public static final CoordinatorTopicSettings TOPIC =
      new CoordinatorTopicSettings(
          SystemTopics.TRANSACTION_STATE,
          "transaction.state.log.",
          "transaction.state.log.",
          "the state of transactions",
          true,
          Map.of("cleanup.policy", "compact", "compression.type", "uncompressed"));

  public static final Setting<Integer> MAX_TIMEOUT_MS =
      Setting.ofInt("transaction.max.timeout.ms", (int) TimeUnit.MINUTES.toMillis(15))
          .atLeast(1)
          .documentation("Maximum transaction timeout of a client.")
          .build();

  public static final Setting<Integer> ABORT_INTERVAL_MS =
      Setting.ofInt(
              "transaction.abort.timed.out.transaction.cleanup.interval.ms",
              (int) TimeUnit.SECONDS.toMillis(10))
          .atLeast(1)
          .documentation(
              "Retry interval for aborting a timed-out transaction. The first attempt is made as"
                  + " soon as the transaction times out.")
          .build();

  public static final Setting<Integer> ID_EXPIRATION_MS =
      Setting.ofInt("transactional.id.expiration.ms", (int) TimeUnit.DAYS.toMillis(7))
          .atLeast(1)
          .documentation("Retention of unused transactional ids.")
          .build();

  public static final Setting<Integer> ID_EXPIRATION_CHECK_MS =
      Setting.ofInt(
              "transaction.remove.expired.transaction.cleanup.interval.ms",
              (int) TimeUnit.HOURS.toMillis(1))
          .atLeast(1)
          .documentation("How often expired transactional ids are removed.")
          .build();

  public static final Setting<Boolean> TWO_PHASE_COMMIT =
      Setting.ofBoolean("transaction.two.phase.commit.enable", false)
          .documentation(
              "Whether clients may have transactions without a timeout, for two-phase commit.")
          .build();

  public static final Setting<Integer> ADD_RETRY_BACKOFF_MS =
      Setting.ofInt("add.partitions.to.txn.retry.backoff.ms", 20)
          .atLeast(1)
          .documentation("Backoff before retrying to add a partition to a transaction.")
          .withoutEffect("adding a partition waits for the previous transaction to complete")
          .build();

  public static final Setting<Integer> ADD_RETRY_BACKOFF_MAX_MS =
      Setting.ofInt("add.partitions.to.txn.retry.backoff.max.ms", 100)
          .atLeast(0)
          .documentation(
              "How long adding a partition may wait for the end of the previous transaction.")
          .build();

  /** All settings of transactions, under one heading. */
  public static SettingsCatalogue.Section section() {
    return new SettingsCatalogue.Section(
        "Transactions",
        "",
        Stream.of(
                TOPIC.all(),
                List.<Setting<?>>of(
                    MAX_TIMEOUT_MS,
                    ABORT_INTERVAL_MS,
                    ID_EXPIRATION_MS,
                    ID_EXPIRATION_CHECK_MS,
                    TWO_PHASE_COMMIT,
                    ADD_RETRY_BACKOFF_MS,
                    ADD_RETRY_BACKOFF_MAX_MS))
            .<Setting<?>>flatMap(List::stream)
            .toList());
  }

  public static TransactionSettings of(Settings settings) {
    return new TransactionSettings(
        settings.get(MAX_TIMEOUT_MS),
        settings.get(ABORT_INTERVAL_MS),
        settings.get(ID_EXPIRATION_MS),
        settings.get(ID_EXPIRATION_CHECK_MS),
        settings.get(TWO_PHASE_COMMIT),
        settings.get(ADD_RETRY_BACKOFF_MAX_MS));
  }
}
