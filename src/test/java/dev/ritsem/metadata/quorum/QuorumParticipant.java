package dev.ritsem.metadata.quorum;

import dev.ritsem.log.disk.Disk;
import dev.ritsem.metadata.quorum.JournalCommand.Event;
import dev.ritsem.metadata.quorum.JournalCommand.WriteEvents;
import dev.ritsem.metadata.quorum.QuorumMessage.AppendRequest;
import dev.ritsem.metadata.quorum.QuorumMessage.AppendResponse;
import dev.ritsem.metadata.quorum.QuorumMessage.ToVoter;
import dev.ritsem.metadata.quorum.QuorumMessage.ToWriter;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.IdSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * A node's voter and writer without their actors, for the simulation. The journal holds the events
 * of one persistence id.
 */
public final class QuorumParticipant {
  /** The interval at which {@link #tick} is needed while requests are in flight. */
  public static final int TICK_MS = 60;

  private static final String ID = "cluster-metadata";
  private static final Path DIRECTORY = Path.of("/quorum");
  private static final int SEGMENT_BYTES = 4 * 1024;

  private final VoterCore voter;
  private final WriterCore writer;

  public QuorumParticipant(
      BrokerId self,
      List<BrokerId> voters,
      Disk disk,
      IdSource ids,
      RandomGenerator random,
      BiConsumer<BrokerId, QuorumMessage> network) {
    QuorumMessageSink out = network::accept;
    try {
      this.voter =
          new VoterCore(
              VoterLog.open(disk, DIRECTORY, ids, SEGMENT_BYTES), self, out, QuorumLimits.DEFAULT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    this.writer =
        new WriterCore(
            new QuorumMessage.WriterId(self, ids.nextUuid()),
            voters,
            out,
            random,
            QuorumLimits.DEFAULT);
  }

  public void receive(QuorumMessage message, long nowMs) {
    try {
      if (message instanceof ToVoter toVoter) {
        voter.receive(toVoter, nowMs);
      } else if (message instanceof ToWriter toWriter) {
        writer.receive(toWriter, nowMs);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void tick(long nowMs) {
    writer.tick(nowMs);
  }

  public boolean isIdle() {
    return writer.isIdle();
  }

  /** Ends writing. */
  public void resign() {
    writer.resign();
  }

  /**
   * Becomes the writer, or confirms that it still is one. Completes when all earlier appends are
   * committed.
   *
   * @return the epoch, and the commit index that the voter must know before {@link #events} is
   *     complete
   */
  public CompletableFuture<Won> win(long nowMs) {
    return writer
        .confirm(nowMs)
        .thenApply(confirmed -> new Won(confirmed.epoch(), confirmed.committed()));
  }

  /** That this node writes. */
  public record Won(int epoch, long committed) {}

  /** How it stands, for people. */
  public String describe() {
    WriterEpoch writerEpoch = writer.writerEpoch();
    return "voter in epoch %d, entries to %d, committed %d; %s"
        .formatted(
            voter.currentEpoch(),
            voter.lastIndex(),
            voter.committed(),
            writerEpoch == null
                ? writer.isIdle() ? "writer idle" : "writer in election"
                : "writer of epoch %d, entries to %d, committed %d"
                    .formatted(
                        writerEpoch.epoch(), writerEpoch.lastIndex(), writerEpoch.committed()));
  }

  /** Whether this node's voter knows that everything up to the index is committed. */
  public boolean knows(long committed) {
    return voter.isReadableAt(committed);
  }

  /** All committed events that the voter knows of, in order of their sequence numbers from 1. */
  public List<ByteBuffer> events() {
    TreeMap<Long, ByteBuffer> found = new TreeMap<>();
    try {
      for (JournalContents.Place place : voter.contents().events(ID, 0, Long.MAX_VALUE).values()) {
        WriteEvents write = (WriteEvents) JournalCommand.decode(voter.command(place));
        write.events().forEach(event -> found.put(event.sequenceNr(), event.bytes()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return List.copyOf(found.values());
  }

  /**
   * Appends events as one entry.
   *
   * @param firstSequenceNr of the first event
   */
  public CompletableFuture<Long> append(
      int epoch, long firstSequenceNr, List<ByteBuffer> events, long nowMs) {
    List<Event> numbered = new ArrayList<>();
    for (int i = 0; i < events.size(); i++) {
      numbered.add(new Event(firstSequenceNr + i, events.get(i)));
    }
    return writer.append(epoch, new WriteEvents(ID, numbered).encode(), nowMs);
  }

  /**
   * A voter that ignores epochs: it accepts the messages of every writer as if they had the newest
   * one.
   */
  public QuorumMessage asOfAnyEpoch(QuorumMessage message) {
    int newest = voter.currentEpoch();
    if (message instanceof AppendRequest append && append.epoch() < newest) {
      return new AppendRequest(
          append.writer(),
          newest,
          append.previousIndex(),
          append.previousEpoch(),
          append.entries(),
          append.committed(),
          append.round(),
          append.stored());
    }
    if (message instanceof AppendResponse answer && answer.writer().equals(writer.id())) {
      WriterEpoch writerEpoch = writer.writerEpoch();
      return new AppendResponse(
          answer.voter(),
          answer.writer(),
          writerEpoch == null ? answer.epoch() : writerEpoch.epoch(),
          answer.accepted(),
          answer.matched(),
          answer.committed(),
          answer.round());
    }
    return message;
  }
}
