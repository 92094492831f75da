package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A minimal coordinator, whose entities are sums. For tests of the runtime. */
final class Counters {
  /** A counter takes a byte for each unit beyond this, without asking. */
  static final long GROWS_FROM = 1_000_000_000;

  private Counters() {}

  /** An entity that fails, slowly, whenever it is loaded. */
  static final String UNSTARTABLE = "unstartable";

  /** Entities whose names begin like this are slow to see a change of topics. */
  static final String SLOW = "slow";

  enum Action {
    /** Adds the amount and answers the new sum. */
    ADD,
    /** Adds within the transaction of producer 7. */
    ADD_IN_TRANSACTION,
    /** Adds the amount within the transaction of the producer with that id. */
    ADD_IN_OWN_TRANSACTION,
    /** Adds one as many times as the amount. */
    ADD_ONE_BY_ONE,
    /** Takes as many bytes as the amount, without asking and without an event. */
    HOLD,
    /** The same after asking for half of them. */
    HOLD_TWICE_THE_ASKED,
    READ,
    /** Answers when as many ms as the amount are over. */
    READ_LATER,
    /** Is refused by the machine. */
    REFUSE,
    /** Adds the amount, and then the machine fails. */
    BREAK,

    /** As BREAK, with an error that Akka takes as fatal. */
    OVERFLOW,
    /** Adds the amount, and then is refused: which a machine must not do. */
    ADD_AND_REFUSE
  }

  record Request(String entityId, Action action, long amount, ResponseCallback<Long> reply)
      implements CoordinatorRequest {}

  record Added(String entityId, long amount) {}

  /** A callback that runs on the entity's thread, and so can make it slow. */
  static ResponseCallback<Long> onResponse(Runnable work) {
    return new ResponseCallback<>() {
      @Override
      public void send(Long response) {
        work.run();
      }

      @Override
      public void refuse(ErrorCode error, @Nullable String message) {}
    };
  }

  /** Key: the entity. Value: the amount. */
  static final CoordinatorEventFormat<Added> FORMAT =
      new CoordinatorEventFormat<>() {
        @Override
        public byte[] key(Added event) {
          return event.entityId().getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] value(Added event, int bytesMax) {
          return ByteBuffer.allocate(Long.BYTES).putLong(event.amount()).array();
        }

        @Override
        public @Nullable Added decode(ByteBuffer key, @Nullable ByteBuffer value) {
          String entityId = StandardCharsets.UTF_8.decode(key.duplicate()).toString();
          if (entityId.equals("unreadable")) {
            throw new IllegalArgumentException("an event that cannot be read");
          }
          return value == null ? null : new Added(entityId, value.getLong(value.position()));
        }

        @Override
        public String entityId(Added event) {
          return event.entityId();
        }
      };

  /** The events. */
  private record Sum(long total, Map<Long, Long> pending) {}

  static final class Counter implements CoordinatorStateMachine<Added, Request> {
    private final String entityId;
    private final Map<String, ResponseCallback<Long>> waiting = new LinkedHashMap<>();
    private Sum sum = new Sum(0, Map.of());
    private int timers;
    private long heldBytes;
    private long imageNanos;
    private ClusterImage image = ClusterImage.EMPTY;

    Counter(String entityId) {
      this.entityId = entityId;
    }

    String entityId() {
      return entityId;
    }

    long total() {
      return sum.total();
    }

    ClusterImage image() {
      return image;
    }

    /** When it saw its image. */
    long imageNanos() {
      return imageNanos;
    }

    @Override
    public long heapBytes() {
      return 10_000 + heldBytes + Math.max(0, sum.total() - GROWS_FROM);
    }

    @Override
    public void handle(Request request, long nowMs, StateMachineOutput<Added> output) {
      switch (request.action()) {
        case ADD -> {
          output.append(new Added(entityId, request.amount()));
          output.answer(request.reply(), sum.total());
        }
        case ADD_IN_TRANSACTION -> {
          output.appendTransactional(7, (short) 0, null, new Added(entityId, request.amount()));
          output.answer(request.reply(), sum.total());
        }
        case ADD_IN_OWN_TRANSACTION -> {
          output.appendTransactional(
              request.amount(), (short) 0, null, new Added(entityId, request.amount()));
          output.answer(request.reply(), sum.total());
        }
        case ADD_ONE_BY_ONE -> {
          for (long i = 0; i < request.amount(); i++) {
            output.append(new Added(entityId, 1));
          }
          output.answer(request.reply(), sum.total());
        }
        case HOLD -> {
          heldBytes += request.amount();
          output.answer(request.reply(), heldBytes);
        }
        case HOLD_TWICE_THE_ASKED -> {
          output.requireMemory(request.amount() / 2);
          heldBytes += request.amount();
          output.answer(request.reply(), heldBytes);
        }
        case READ -> output.answer(request.reply(), sum.total());
        case READ_LATER -> {
          String timer = "read-" + timers++;
          waiting.put(timer, request.reply());
          output.schedule(timer, request.amount());
        }
        case REFUSE -> throw new WireException(ErrorCode.INVALID_REQUEST, "no");
        case BREAK -> {
          output.append(new Added(entityId, request.amount()));
          throw new IllegalStateException("broken on purpose");
        }
        case OVERFLOW -> {
          output.append(new Added(entityId, request.amount()));
          throw new StackOverflowError("on purpose");
        }
        case ADD_AND_REFUSE -> {
          output.append(new Added(entityId, request.amount()));
          throw new WireException(ErrorCode.INVALID_REQUEST, "too late");
        }
      }
    }

    @Override
    public void timer(String name, long nowMs, StateMachineOutput<Added> output) {
      ResponseCallback<Long> reply = waiting.remove(name);
      if (reply != null) {
        output.answer(reply, sum.total());
      }
    }

    @Override
    public void replay(Added event, long producerId) {
      if (producerId == NO_PRODUCER) {
        sum = new Sum(sum.total() + event.amount(), sum.pending());
      } else {
        Map<Long, Long> pending = new HashMap<>(sum.pending());
        pending.merge(producerId, event.amount(), Long::sum);
        sum = new Sum(sum.total(), pending);
      }
    }

    @Override
    public void transactionEnded(long producerId, boolean committed) {
      Map<Long, Long> pending = new HashMap<>(sum.pending());
      Long amount = pending.remove(producerId);
      sum = new Sum(sum.total() + (committed && amount != null ? amount : 0), pending);
    }

    @Override
    public void loaded(long nowMs, StateMachineOutput<Added> output) {
      if (entityId.equals(UNSTARTABLE)) {
        CoordinatorRuntimeTest.workFor(CoordinatorTurns.TURN);
        throw new IllegalStateException("an entity that cannot start");
      }
    }

    @Override
    public void topicsChanged(ClusterImage now, long nowMs, StateMachineOutput<Added> output) {
      if (entityId.startsWith(SLOW) && !image.equals(ClusterImage.EMPTY)) {
        CoordinatorRuntimeTest.workFor(CoordinatorTurns.TURN);
      }
      image = now;
      imageNanos = SystemClock.INSTANCE.nanoTime();
    }

    @Override
    public Object savepoint() {
      return sum;
    }

    @Override
    public void rollBack(
        Object savepoint, ErrorCode error, long nowMs, StateMachineOutput<Added> output) {
      if (entityId.startsWith("doomed")) {
        throw new IllegalStateException("doomed");
      }
      sum = (Sum) savepoint;
    }

    @Override
    public void unloaded() {
      waiting.values().forEach(reply -> reply.refuse(ErrorCode.NOT_COORDINATOR, null));
      waiting.clear();
    }

    @Override
    public boolean isEmpty() {
      return sum.total() == 0 && sum.pending().isEmpty() && waiting.isEmpty();
    }
  }
}
