package dev.ritsem.client.internal.sink;

import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerResult;
import dev.ritsem.client.ProducerResults;
import dev.ritsem.client.internal.producer.PendingProducerBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The stage of {@link dev.ritsem.client.Producer#flexiFlow}. */
public final class EnvelopeFlowStage<K, V, P>
    extends GraphStage<FlowShape<ProducerEnvelope<K, V, P>, ProducerResults<K, V, P>>> {
  /** Most envelopes and records whose results are not emitted; one envelope may exceed it. */
  private static final int PENDING_MAX = 65_536;

  private final Inlet<ProducerEnvelope<K, V, P>> in = Inlet.create("envelopes");
  private final Outlet<ProducerResults<K, V, P>> out = Outlet.create("results");
  private final FlowShape<ProducerEnvelope<K, V, P>, ProducerResults<K, V, P>> shape =
      FlowShape.of(in, out);
  private final ProducerConfig<K, V> config;

  public EnvelopeFlowStage(ProducerConfig<K, V> config) {
    this.config = config;
  }

  @Override
  public FlowShape<ProducerEnvelope<K, V, P>, ProducerResults<K, V, P>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  /** An envelope with the state of its records. */
  private record Pending<K, V, P>(P passThrough, List<SentRecord<K, V>> sent) {
    // Plain loops: most envelopes have one record, and all of them come through here.
    boolean isSettled() {
      for (SentRecord<K, V> record : sent) {
        if (!record.isSettled()) {
          return false;
        }
      }
      return true;
    }

    ProducerResults<K, V, P> results() {
      if (sent.size() == 1) {
        return new ProducerResults<>(List.of(sent.get(0).result(passThrough)), passThrough);
      }
      List<ProducerResult<K, V, P>> results = new ArrayList<>(sent.size());
      for (SentRecord<K, V> record : sent) {
        results.add(record.result(passThrough));
      }
      return new ProducerResults<>(results, passThrough);
    }
  }

  private final class Logic extends ProducingLogic<K, V, ProducerEnvelope<K, V, P>>
      implements OutHandler {
    private final Deque<Pending<K, V, P>> pending = new ArrayDeque<>();

    /** The records of the current envelope. */
    private List<SentRecord<K, V>> parts = new ArrayList<>();

    /** Records of envelopes whose results are not emitted. */
    private long records;

    Logic() {
      super(shape, in, config);
      setHandler(out, this);
    }

    @Override
    int recordCount(ProducerEnvelope<K, V, P> element) {
      return element.records().size();
    }

    @Override
    ProducerRecord<K, V> record(ProducerEnvelope<K, V, P> element, int index) {
      return element.records().get(index);
    }

    @Override
    void onTaken(ProducerEnvelope<K, V, P> element, int index, PendingProducerBatch batch) {
      parts.add(SentRecord.placed(record(element, index), batch, rejections()));
    }

    @Override
    void onRejected(ProducerEnvelope<K, V, P> element, int index, SentRecord<K, V> rejected) {
      parts.add(rejected);
    }

    @Override
    void onWhole(ProducerEnvelope<K, V, P> element) {
      pending.add(new Pending<>(element.passThrough(), parts));
      records += parts.size();
      parts = new ArrayList<>();
      onProgress();
    }

    @Override
    public void onPull() {
      onProgress();
      pullIfRoom();
      completeIfDone();
    }

    @Override
    void onProgress() {
      Pending<K, V, P> first = pending.peek();
      if (first != null && isAvailable(out) && first.isSettled()) {
        pending.remove();
        records -= first.sent().size();
        push(out, first.results());
      }
    }

    @Override
    boolean hasRoom() {
      return pending.size() + records < PENDING_MAX;
    }

    @Override
    boolean isDrained() {
      return pending.isEmpty();
    }

    @Override
    public void postStop() {
      var _ = closeTransport();
    }
  }
}
