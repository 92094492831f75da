package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.ActorRef;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaListener;
import org.jspecify.annotations.Nullable;

/** The listener that sends the reports of replicas to their supervisor. */
record SupervisorReports(ActorRef<ReplicaSupervisor.Command> supervisor)
    implements ReplicaListener {
  @Override
  public void started(ReplicaHandle partition, ActorRef<ReplicaEntity.Command> actor) {
    supervisor.tell(new ReplicaSupervisor.ReplicaStarted(partition, actor));
  }

  @Override
  public void settled(ReplicaHandle partition, boolean skipped) {
    supervisor.tell(new ReplicaSupervisor.ReplicaSettled(partition, skipped));
  }

  @Override
  public void failed(ReplicaHandle partition, String what, @Nullable Throwable fault) {
    supervisor.tell(new ReplicaSupervisor.ReplicaFailed(partition, what, fault));
  }

  @Override
  public void integrityChanged(ReplicaHandle partition) {
    supervisor.tell(new ReplicaSupervisor.IntegrityChanged(partition));
  }

  @Override
  public void needed(ReplicaHandle partition) {
    supervisor.tell(new ReplicaSupervisor.ReplicaNeeded(partition));
  }

  @Override
  public void staysInUse(ReplicaHandle partition) {
    supervisor.tell(new ReplicaSupervisor.ReplicaStaysInUse(partition));
  }

  @Override
  public void ended(ReplicaHandle partition) {
    supervisor.tell(new ReplicaSupervisor.ReplicaEnded(partition));
  }
}
