package dev.ritsem.client;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerMessage.CommittablePart;
import dev.ritsem.client.internal.TraceContext;
import dev.ritsem.client.internal.settings.ProducerKeys;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** The propagation of trace headers from an envelope's pass-through value to its records. */
final class TracePropagation {
  private TracePropagation() {}

  static <K, V, P> Flow<ProducerEnvelope<K, V, P>, ProducerEnvelope<K, V, P>, NotUsed> flow(
      ProducerSettings<K, V> settings) {
    return settings.get(ProducerKeys.TRACE_PROPAGATION_ENABLE)
        ? Flow.fromFunction(TracePropagation::apply)
        : Flow.create();
  }

  static <K, V, P> ProducerEnvelope<K, V, P> apply(ProducerEnvelope<K, V, P> envelope) {
    TraceContext trace = contextOf(envelope.passThrough());
    return trace == null
        ? envelope
        : ProducerEnvelope.multi(
            envelope.records().stream().map(trace::addTo).toList(), envelope.passThrough());
  }

  private static @Nullable TraceContext contextOf(@Nullable Object passThrough) {
    return switch (passThrough) {
      case TraceContext.Carrier carrier -> carrier.trace();
      case CommittablePart part -> contextOf(part.whole());
      case CommittableMessage<?, ?> message -> contextOf(message.record());
      case ConsumerRecord<?, ?> record -> TraceContext.of(record.headers());
      case null, default -> null;
    };
  }
}
