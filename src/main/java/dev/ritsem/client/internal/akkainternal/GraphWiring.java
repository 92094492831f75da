package dev.ritsem.client.internal.akkainternal;

import akka.stream.Attributes;
import akka.stream.Graph;
import akka.stream.impl.Concat;
import akka.stream.impl.MaterializeAtomic;
import akka.stream.impl.PopAttributes$;
import akka.stream.impl.PushAttributes;
import akka.stream.impl.Traversal;
import akka.stream.impl.fusing.GraphStageModule;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/**
 * The stages of a graph and their connections, read from the instructions that Akka's materializer
 * would follow. Stages inside substreams and lazy operators do not exist yet.
 */
public final class GraphWiring {
  private GraphWiring() {}

  /** One use of a stage. */
  public static final class Node {
    private final Object stage;
    private final List<Attributes> attributes;
    private final List<Node> upstream = new ArrayList<>();

    private Node(Object stage, List<Attributes> attributes) {
      this.stage = stage;
      this.attributes = attributes;
    }

    public Object stage() {
      return stage;
    }

    /** Whether the stage, or any graph around it, has an attribute. */
    public boolean has(Class<? extends Attributes.Attribute> attribute) {
      return attributes.stream().anyMatch(some -> some.getAttribute(attribute).isPresent());
    }

    public List<Node> upstream() {
      return upstream;
    }
  }

  private record Wire(Node from, int slot) {}

  /** Each inlet has a slot, in the order of the traversal; outlets name slots relative to that. */
  public static List<Node> of(Graph<?, ?> graph) {
    List<Node> nodes = new ArrayList<>();
    List<Node> bySlot = new ArrayList<>();
    List<Wire> wires = new ArrayList<>();
    Deque<Attributes> attributes = new ArrayDeque<>();
    Deque<Traversal> steps = new ArrayDeque<>(List.of(graph.traversalBuilder().traversal()));
    while (!steps.isEmpty()) {
      Traversal step = steps.pop();
      if (step instanceof Concat both) {
        steps.push(both.next());
        steps.push(both.first());
      } else if (step instanceof PushAttributes push) {
        attributes.push(push.attributes());
      } else if (step instanceof PopAttributes$) {
        attributes.pop();
      } else if (step instanceof MaterializeAtomic atomic) {
        Object module = atomic.module();
        Node node =
            new Node(
                module instanceof GraphStageModule<?, ?> stage ? stage.stage() : module,
                List.copyOf(attributes));
        nodes.add(node);
        for (int out = 0; out < atomic.module().shape().getOutlets().size(); out++) {
          wires.add(new Wire(node, bySlot.size() + atomic.outToSlots()[out]));
        }
        bySlot.addAll(Collections.nCopies(atomic.module().shape().getInlets().size(), node));
      }
    }
    wires.forEach(wire -> bySlot.get(wire.slot()).upstream.add(wire.from()));
    return nodes;
  }
}
