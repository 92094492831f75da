package dev.ritsem.broker.server;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metrics.CountArray;
import dev.ritsem.broker.metrics.Histogram;
import dev.ritsem.broker.metrics.RateMeter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** The requests of one API. Each event loop counts its own ones in a {@link Recorder}. */
final class ApiMetrics {
  private static final int VERSIONS_MAX = 32;
  private static final int ERRORS_MAX = 256;

  private final ApiKeys api;
  private final List<Recorder> recorders = new CopyOnWriteArrayList<>();

  /** From the arrival of the request until its response goes to the socket. */
  final Histogram totalTime = Histogram.ofMicros();

  /** Until the handler has responded, or has passed the request on. */
  final Histogram localTime = Histogram.ofMicros();

  /** After that: waiting for other threads, other brokers, new records, or earlier responses. */
  final Histogram remoteTime = Histogram.ofMicros();

  final Histogram throttleTime = new Histogram(1);
  final Histogram requestBytes = new Histogram(1);

  /** The versions that were ever counted. */
  private final Map<Integer, Labelled> versions = new ConcurrentSkipListMap<>();

  private final Map<Integer, Labelled> errors = new ConcurrentSkipListMap<>();

  /** A count within an API. */
  record Labelled(ApiKeys api, String label, RateMeter meter) {}

  ApiMetrics(ApiKeys api) {
    this.api = api;
  }

  String name() {
    return api.name;
  }

  /** Counts on one event loop. */
  final class Recorder {
    private final CountArray versions = new CountArray(VERSIONS_MAX);
    private final CountArray errors = new CountArray(ERRORS_MAX);
    private final Histogram.Recorder total = totalTime.newRecorder();
    private final Histogram.Recorder local = localTime.newRecorder();
    private final Histogram.Recorder remote = remoteTime.newRecorder();
    private final Histogram.Recorder throttled = throttleTime.newRecorder();
    private final Histogram.Recorder bytes = requestBytes.newRecorder();

    /** Begun and ended waits. */
    private final CountArray waiting = new CountArray(2);

    private Recorder() {}

    /** A handler has returned, and the response has not left. */
    void waitBegins() {
      waiting.add(0, 1);
    }

    /** The response has come, or is not needed any more. */
    void waitEnds() {
      waiting.add(1, 1);
    }

    /**
     * A response is sent.
     *
     * @param response null if the request wants none
     * @param waitedNanos the part of the total time after the handler had returned
     */
    void answered(
        short version,
        int frameBytes,
        long nanos,
        long waitedNanos,
        @Nullable ApiMessage response) {
      versions.add(Math.max(0, Math.min(version, VERSIONS_MAX - 1)), 1);
      total.record(TimeUnit.NANOSECONDS.toMicros(nanos));
      local.record(TimeUnit.NANOSECONDS.toMicros(nanos - waitedNanos));
      remote.record(TimeUnit.NANOSECONDS.toMicros(waitedNanos));
      bytes.record(frameBytes);
      if (response == null) {
        errors.add(ResponseErrors.OFFSET, 1);
      } else {
        ResponseErrors.count(response, errors);
      }
    }

    void throttled(int throttleMs) {
      throttled.record(throttleMs);
    }
  }

  Recorder newRecorder() {
    Recorder recorder = new Recorder();
    recorders.add(recorder);
    return recorder;
  }

  /** Requests that wait at the moment, as in Kafka's purgatories. */
  long waiting() {
    return sum(recorder -> recorder.waiting, 0) - sum(recorder -> recorder.waiting, 1);
  }

  List<Labelled> versions() {
    return counted(recorder -> recorder.versions, VERSIONS_MAX, versions, String::valueOf);
  }

  List<Labelled> errors() {
    return counted(
        recorder -> recorder.errors,
        ERRORS_MAX,
        errors,
        index -> ErrorCode.of((short) (index - ResponseErrors.OFFSET)).name());
  }

  private List<Labelled> counted(
      Function<Recorder, CountArray> counts,
      int length,
      Map<Integer, Labelled> known,
      Function<Integer, String> label) {
    for (int i = 0; i < length; i++) {
      int index = i;
      if (!known.containsKey(i) && sum(counts, i) > 0) {
        known.put(i, new Labelled(api, label.apply(i), new RateMeter(() -> sum(counts, index))));
      }
    }
    return List.copyOf(known.values());
  }

  private long sum(Function<Recorder, CountArray> counts, int index) {
    long sum = 0;
    for (Recorder recorder : recorders) {
      sum += counts.apply(recorder).get(index);
    }
    return sum;
  }

  void sample(long nanoTime) {
    versions().forEach(version -> version.meter().sample(nanoTime));
    errors().forEach(error -> error.meter().sample(nanoTime));
    for (Histogram histogram :
        List.of(totalTime, localTime, remoteTime, throttleTime, requestBytes)) {
      histogram.sample(nanoTime);
    }
  }
}
