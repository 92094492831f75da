package dev.ritsem.service.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.service.rest.format.RecordToWrite;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever one user holds in a full node with a heap of 256 MB, another one is served. */
class OrdinaryRequestTest {
  private static final long BUDGET_BYTES = 121_408_690;
  private static final int MB = 1 << 20;
  private static final long RESEND_BYTES = 32 * MB;

  /** Accounts of the node that a user can fill with claims. */
  private static final List<String> SHARED = List.of("schedules", "idle producers", "refusals");

  /** Requests with a megabyte of data, and what they pin at once. */
  @SuppressWarnings("ImmutableEnumChecker")
  enum Request {
    KEY_READ(KeyReadRoute.READING_BYTES),
    CONSUMER_CALL(Character.BYTES * MB),
    ENCODING(2 * MB),
    /** The records with their objects and batches, then the metadata of the producer. */
    WRITE(4 * MB, MB / 4),
    /** The same, after the results. */
    STREAMED_WRITE(MB, 4 * MB, MB / 4),
    /** Stored and inflated, each just large enough to be charged. */
    LARGE_BATCH(2 * (PeakMemory.ORDINARY_BYTES_MAX + 1));

    private final long[] pins;

    Request(long... pins) {
      this.pins = pins;
    }
  }

  @ParameterizedTest
  @EnumSource
  void isAdmitted(Request request) {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      SharedBudget<String> budget = smallest();
      List<SharedBudget<String>.Claim> held = new ArrayList<>();
      for (long bytes : request.pins) {
        attack(budget, random, held);
        assertThat(budget.tryPin("ada", bytes)).as("seed %s", seed).isNotNull();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void isNeverShed(Request request) {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      SharedBudget<String> budget = smallest();
      List<SharedBudget<String>.Claim> ofAda =
          List.of(budget.claim("ada", 16_384, () -> {}), budget.claim("ada", MB, () -> {}));
      for (long bytes : request.pins) {
        assertThat(budget.tryPin("ada", bytes)).isNotNull();
      }

      attack(budget, random, new ArrayList<>());

      assertThat(ofAda).as("seed %s", seed).noneMatch(SharedBudget.Claim::isLost);
    }
  }

  @Test
  void aWriteIsChargedForItsCopiesAndAMegabyteIsStillOrdinary() {
    assertThat(ProduceRoutes.heapBytes(records(1, 4 * MB), 4 * MB, 1)).isEqualTo(12 * MB);
    assertThat(ProduceRoutes.heapBytes(records(1, MB), MB, 1)).isLessThan(4 * MB);
    assertThat(ProduceRoutes.heapBytes(records(10_000, 100), MB, 10)).isLessThan(4 * MB);
  }

  private static List<RecordToWrite> records(int count, int bytes) {
    return Collections.nCopies(
        count, new RecordToWrite(null, null, ByteBuffer.allocate(bytes), List.of(), null));
  }

  @Test
  void aPinBeyondTheLimitIsNotAddedToManyOthers() {
    SharedBudget<String> budget = smallest();
    assertThat(budget.tryPin("mallory", 11 * MB)).isNotNull();

    assertThat(budget.tryPin("mallory", RESEND_BYTES)).isNull();
    assertThat(budget.tryPin("ada", RESEND_BYTES)).isNotNull();
  }

  @Test
  void manyUsersWithOrdinaryRequestsAreBoundedTogether() {
    SharedBudget<String> budget = smallest();
    assertThat(budget.tryPin("mallory", RESEND_BYTES)).isNotNull();
    for (int user = 0; user < 100; user++) {
      var _ = budget.tryPin("user " + user, KeyReadRoute.READING_BYTES);
      budget.claim("user " + user, MB, () -> {});
    }

    assertThat(budget.used()).isLessThanOrEqualTo(RESEND_BYTES + 36 * MB);
  }

  private static SharedBudget<String> smallest() {
    MemoryBudget memory = new MemoryBudget(BUDGET_BYTES);
    memory.charge("mallory", MemoryUse.PRODUCERS).resize(BUDGET_BYTES);
    return memory.transients();
  }

  private static void attack(
      SharedBudget<String> budget, Random random, List<SharedBudget<String>.Claim> held) {
    for (int step = 0; step < 50; step++) {
      long bytes = random.nextInt(8) == 0 ? RESEND_BYTES : 1 + random.nextInt(6 * MB);
      if (held.isEmpty() || random.nextInt(5) > 0) {
        SharedBudget<String>.Claim claim = take(budget, random, bytes);
        if (claim != null) {
          held.add(claim);
        }
      } else if (random.nextBoolean()) {
        held.remove(random.nextInt(held.size())).release();
      } else {
        held.get(random.nextInt(held.size())).add(bytes);
      }
    }
  }

  private static SharedBudget<String>.@Nullable Claim take(
      SharedBudget<String> budget, Random random, long bytes) {
    return switch (random.nextInt(8)) {
      case 0 -> budget.claim("mallory", bytes, () -> {});
      case 1 -> budget.claim(SHARED.get(random.nextInt(SHARED.size())), bytes, () -> {});
      case 2 -> budget.pin("mallory", bytes);
      case 3 -> budget.tryPin("cleaner", bytes);
      case 4 -> {
        String topic = "topic " + random.nextInt(10);
        var _ =
            budget.background().run(topic, bytes, Runnable::run, turn -> new CompletableFuture<>());
        yield null;
      }
      default -> budget.tryPin("mallory", bytes);
    };
  }
}
